// Original file: proto/clusteros/v1/member.proto


export interface SupportEnd {
  'name'?: (string);
  'version'?: (string);
  'day'?: (string);
}

export interface SupportEnd__Output {
  'name': (string);
  'version': (string);
  'day': (string);
}
