// Original file: proto/clusteros/v1/console.proto


export interface StartRunResponse {
  'id'?: (string);
  'members'?: readonly (string)[];
  'offline'?: readonly (string)[];
}

export interface StartRunResponse__Output {
  'id': (string);
  'members': (string)[];
  'offline': (string)[];
}
