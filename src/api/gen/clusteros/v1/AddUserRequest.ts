// Original file: proto/clusteros/v1/user.proto

import type { User as _clusteros_v1_User, User__Output as _clusteros_v1_User__Output } from '../../clusteros/v1/User.ts';

export interface AddUserRequest {
  'user'?: (_clusteros_v1_User | null);
  'dryRun'?: (boolean);
  'force'?: (boolean);
  'tailscaleLogin'?: (string);
}

export interface AddUserRequest__Output {
  'user': (_clusteros_v1_User__Output | null);
  'dryRun': (boolean);
  'force': (boolean);
  'tailscaleLogin': (string);
}
