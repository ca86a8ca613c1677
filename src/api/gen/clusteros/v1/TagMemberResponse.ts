// Original file: proto/clusteros/v1/member.proto


export interface TagMemberResponse {
  'tags'?: ({[key: string]: string});
}

export interface TagMemberResponse__Output {
  'tags': ({[key: string]: string});
}
