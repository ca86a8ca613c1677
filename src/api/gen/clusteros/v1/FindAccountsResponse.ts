// Original file: proto/clusteros/v1/user.proto

import type { MemberAccount as _clusteros_v1_MemberAccount, MemberAccount__Output as _clusteros_v1_MemberAccount__Output } from '../../clusteros/v1/MemberAccount.ts';

export interface FindAccountsResponse {
  'accounts'?: readonly (_clusteros_v1_MemberAccount)[];
  'clash'?: (string);
}

export interface FindAccountsResponse__Output {
  'accounts': (_clusteros_v1_MemberAccount__Output)[];
  'clash': (string);
}
