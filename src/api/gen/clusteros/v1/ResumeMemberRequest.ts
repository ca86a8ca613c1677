// Original file: proto/clusteros/v1/member.proto


export interface ResumeMemberRequest {
  'member'?: (string);
}

export interface ResumeMemberRequest__Output {
  'member': (string);
}
