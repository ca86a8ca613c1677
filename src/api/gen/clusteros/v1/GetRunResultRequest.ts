// Original file: proto/clusteros/v1/console.proto


export interface GetRunResultRequest {
  'id'?: (string);
  'member'?: (string);
}

export interface GetRunResultRequest__Output {
  'id': (string);
  'member': (string);
}
