// Original file: proto/clusteros/v1/user.proto


export interface FindAccountsRequest {
  'user'?: (string);
}

export interface FindAccountsRequest__Output {
  'user': (string);
}
