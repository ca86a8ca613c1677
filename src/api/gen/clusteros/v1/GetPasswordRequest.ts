// Original file: proto/clusteros/v1/backup.proto


export interface GetPasswordRequest {
  'isUnattended'?: (boolean);
}

export interface GetPasswordRequest__Output {
  'isUnattended': (boolean);
}
