// Original file: proto/clusteros/v1/access.proto


export interface CreateTailnetKeyResponse {
  'id'?: (string);
  'key'?: (string);
  'tags'?: readonly (string)[];
}

export interface CreateTailnetKeyResponse__Output {
  'id': (string);
  'key': (string);
  'tags': (string)[];
}
