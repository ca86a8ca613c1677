// Original file: proto/clusteros/v1/access.proto


export interface CreateTailnetKeyRequest {
  'lifeS'?: (number);
  'tags'?: readonly (string)[];
  'description'?: (string);
}

export interface CreateTailnetKeyRequest__Output {
  'lifeS': (number);
  'tags': (string)[];
  'description': (string);
}
