// Original file: proto/clusteros/v1/member.proto


export interface TagMemberRequest {
  'member'?: (string);
  'set'?: ({[key: string]: string});
  'remove'?: readonly (string)[];
  'dryRun'?: (boolean);
}

export interface TagMemberRequest__Output {
  'member': (string);
  'set': ({[key: string]: string});
  'remove': (string)[];
  'dryRun': (boolean);
}
