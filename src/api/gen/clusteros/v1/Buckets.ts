// Original file: proto/clusteros/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface Buckets {
  'digests'?: readonly (number | string | Long)[];
}

export interface Buckets__Output {
  'digests': (number)[];
}
