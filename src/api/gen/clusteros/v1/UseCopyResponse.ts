// Original file: proto/clusteros/v1/home.proto


export interface UseCopyResponse {
  'effects'?: readonly (string)[];
  'needsRecovery'?: (boolean);
  'isServed'?: (boolean);
  'server'?: (string);
  'hasTwoVersions'?: (boolean);
}

export interface UseCopyResponse__Output {
  'effects': (string)[];
  'needsRecovery': (boolean);
  'isServed': (boolean);
  'server': (string);
  'hasTwoVersions': (boolean);
}
