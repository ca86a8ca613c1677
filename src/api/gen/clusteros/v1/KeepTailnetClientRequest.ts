// Original file: proto/clusteros/v1/access.proto


export interface KeepTailnetClientRequest {
  'id'?: (string);
  'secret'?: (string);
  'tags'?: readonly (string)[];
  'apiUrl'?: (string);
}

export interface KeepTailnetClientRequest__Output {
  'id': (string);
  'secret': (string);
  'tags': (string)[];
  'apiUrl': (string);
}
