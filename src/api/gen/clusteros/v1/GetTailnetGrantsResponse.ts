// Original file: proto/clusteros/v1/access.proto


export interface GetTailnetGrantsResponse {
  'grants'?: readonly (string)[];
}

export interface GetTailnetGrantsResponse__Output {
  'grants': (string)[];
}
