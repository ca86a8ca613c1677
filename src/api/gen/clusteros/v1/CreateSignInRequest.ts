// Original file: proto/clusteros/v1/user.proto


export interface CreateSignInRequest {
  'credential'?: (string);
}

export interface CreateSignInRequest__Output {
  'credential': (string);
}
