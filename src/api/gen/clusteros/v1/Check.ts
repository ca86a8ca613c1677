// Original file: proto/clusteros/v1/health.proto


export interface Check {
  'name'?: (string);
  'ok'?: (boolean);
  'state'?: (string);
  'detail'?: (string);
  'fix'?: (string);
}

export interface Check__Output {
  'name': (string);
  'ok': (boolean);
  'state': (string);
  'detail': (string);
  'fix': (string);
}
