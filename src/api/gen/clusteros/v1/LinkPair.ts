// Original file: proto/clusteros/v1/member.proto

import type { Link as _clusteros_v1_Link, Link__Output as _clusteros_v1_Link__Output } from '../../clusteros/v1/Link.ts';

export interface LinkPair {
  'peer'?: (string);
  'toMember'?: (_clusteros_v1_Link | null);
  'toPeer'?: (_clusteros_v1_Link | null);
}

export interface LinkPair__Output {
  'peer': (string);
  'toMember': (_clusteros_v1_Link__Output | null);
  'toPeer': (_clusteros_v1_Link__Output | null);
}
