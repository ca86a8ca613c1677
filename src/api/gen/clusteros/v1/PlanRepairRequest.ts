// Original file: proto/clusteros/v1/home.proto


export interface PlanRepairRequest {
  'id'?: (string);
  'zeroLog'?: (boolean);
}

export interface PlanRepairRequest__Output {
  'id': (string);
  'zeroLog': (boolean);
}
