// Original file: proto/clusteros/v1/member.proto


export interface MemberName {
  'id'?: (string);
  'name'?: (string);
}

export interface MemberName__Output {
  'id': (string);
  'name': (string);
}
