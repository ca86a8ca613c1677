// Original file: proto/clusteros/v1/job.proto


export interface Pod {
  'namespace'?: (string);
  'name'?: (string);
  'owner'?: (string);
  'state'?: (string);
  'why'?: (string);
  'node'?: (string);
  'restarts'?: (number);
}

export interface Pod__Output {
  'namespace': (string);
  'name': (string);
  'owner': (string);
  'state': (string);
  'why': (string);
  'node': (string);
  'restarts': (number);
}
