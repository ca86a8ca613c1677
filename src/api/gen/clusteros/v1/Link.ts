// Original file: proto/clusteros/v1/types.proto

import type { LinkState as _clusteros_v1_LinkState, LinkState__Output as _clusteros_v1_LinkState__Output } from '../../clusteros/v1/LinkState.ts';
import type { Long } from '@grpc/proto-loader';

export interface Link {
  'member'?: (string);
  'state'?: (_clusteros_v1_LinkState);
  'rttMs'?: (number | string);
  'loss'?: (number | string);
  'heardMs'?: (number | string | Long);
}

export interface Link__Output {
  'member': (string);
  'state': (_clusteros_v1_LinkState__Output);
  'rttMs': (number);
  'loss': (number);
  'heardMs': (number);
}
