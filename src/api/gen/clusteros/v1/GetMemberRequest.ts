// Original file: proto/clusteros/v1/member.proto


export interface GetMemberRequest {
  'member'?: (string);
}

export interface GetMemberRequest__Output {
  'member': (string);
}
