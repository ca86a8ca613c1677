// Original file: proto/clusteros/v1/backup.proto


export interface GetPasswordResponse {
  'password'?: (string);
}

export interface GetPasswordResponse__Output {
  'password': (string);
}
