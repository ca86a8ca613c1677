// Original file: proto/clusteros/v1/user.proto

import type { User as _clusteros_v1_User, User__Output as _clusteros_v1_User__Output } from '../../clusteros/v1/User.ts';

export interface ListUsersResponse {
  'users'?: readonly (_clusteros_v1_User)[];
}

export interface ListUsersResponse__Output {
  'users': (_clusteros_v1_User__Output)[];
}
