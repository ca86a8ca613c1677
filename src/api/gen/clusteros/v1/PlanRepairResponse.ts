// Original file: proto/clusteros/v1/home.proto


export interface PlanRepairResponse {
  'server'?: (string);
  'progress'?: (string);
  'findings'?: readonly (string)[];
  'effects'?: readonly (string)[];
}

export interface PlanRepairResponse__Output {
  'server': (string);
  'progress': (string);
  'findings': (string)[];
  'effects': (string)[];
}
