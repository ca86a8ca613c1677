// Original file: proto/clusteros/v1/console.proto


export interface GetSupportFilesRequest {
  'member'?: (string);
}

export interface GetSupportFilesRequest__Output {
  'member': (string);
}
