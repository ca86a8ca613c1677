// Original file: proto/clusteros/v1/admin.proto


export interface RunReply {
  'id'?: (string);
  'members'?: (string)[];
  'offline'?: (string)[];
}

export interface RunReply__Output {
  'id': (string);
  'members': (string)[];
  'offline': (string)[];
}
