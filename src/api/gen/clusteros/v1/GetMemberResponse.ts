// Original file: proto/clusteros/v1/member.proto

import type { Member as _clusteros_v1_Member, Member__Output as _clusteros_v1_Member__Output } from '../../clusteros/v1/Member.ts';
import type { LinkPair as _clusteros_v1_LinkPair, LinkPair__Output as _clusteros_v1_LinkPair__Output } from '../../clusteros/v1/LinkPair.ts';

export interface GetMemberResponse {
  'member'?: (_clusteros_v1_Member | null);
  'links'?: readonly (_clusteros_v1_LinkPair)[];
  'accusers'?: readonly (string)[];
  'shares'?: readonly (string)[];
}

export interface GetMemberResponse__Output {
  'member': (_clusteros_v1_Member__Output | null);
  'links': (_clusteros_v1_LinkPair__Output)[];
  'accusers': (string)[];
  'shares': (string)[];
}
