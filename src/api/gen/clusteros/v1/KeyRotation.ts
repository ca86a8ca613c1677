// Original file: proto/clusteros/v1/access.proto


export interface KeyRotation {
  'key'?: (string);
  'using'?: readonly (string)[];
  'awaited'?: readonly (string)[];
  'away'?: readonly (string)[];
}

export interface KeyRotation__Output {
  'key': (string);
  'using': (string)[];
  'awaited': (string)[];
  'away': (string)[];
}
