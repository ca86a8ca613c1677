// Original file: proto/clusteros/v1/health.proto


export interface Loss {
  'member'?: (string);
  'stops'?: readonly (string)[];
}

export interface Loss__Output {
  'member': (string);
  'stops': (string)[];
}
