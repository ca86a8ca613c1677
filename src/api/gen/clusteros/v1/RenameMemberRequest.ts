// Original file: proto/clusteros/v1/member.proto


export interface RenameMemberRequest {
  'member'?: (string);
  'name'?: (string);
  'dryRun'?: (boolean);
}

export interface RenameMemberRequest__Output {
  'member': (string);
  'name': (string);
  'dryRun': (boolean);
}
