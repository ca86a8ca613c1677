// Original file: proto/clusteros/v1/health.proto


export interface Problem {
  'code'?: (string);
  'member'?: (string);
  'args'?: ({[key: string]: string});
  'check'?: (string);
  'state'?: (string);
  'text'?: (string);
  'fix'?: (string);
}

export interface Problem__Output {
  'code': (string);
  'member': (string);
  'args': ({[key: string]: string});
  'check': (string);
  'state': (string);
  'text': (string);
  'fix': (string);
}
