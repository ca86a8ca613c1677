// Original file: proto/clusteros/v1/member.proto

import type { RotateKeys as _clusteros_v1_RotateKeys, RotateKeys__Output as _clusteros_v1_RotateKeys__Output } from '../../clusteros/v1/RotateKeys.ts';

export interface RemoveMemberRequest {
  'member'?: (string);
  'force'?: (boolean);
  'rotate'?: (_clusteros_v1_RotateKeys);
}

export interface RemoveMemberRequest__Output {
  'member': (string);
  'force': (boolean);
  'rotate': (_clusteros_v1_RotateKeys__Output);
}
