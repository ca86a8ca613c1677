// Original file: proto/clusteros/v1/home.proto


export interface GetDiskMoveRequest {
  'member'?: (string);
}

export interface GetDiskMoveRequest__Output {
  'member': (string);
}
