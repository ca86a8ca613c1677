// Original file: proto/clusteros/v1/user.proto


export interface MemberAccount {
  'member'?: (string);
  'name'?: (string);
  'uid'?: (number);
  'formerHome'?: (string);
}

export interface MemberAccount__Output {
  'member': (string);
  'name': (string);
  'uid': (number);
  'formerHome': (string);
}
