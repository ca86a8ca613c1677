// Original file: proto/clusteros/v1/peer.proto

import type { Link as _clusteros_v1_Link, Link__Output as _clusteros_v1_Link__Output } from '../../clusteros/v1/Link.ts';

export interface LinksReply {
  'links'?: readonly (_clusteros_v1_Link)[];
}

export interface LinksReply__Output {
  'links': (_clusteros_v1_Link__Output)[];
}
