// Original file: proto/clusteros/v1/peer.proto

import type { Long } from '@grpc/proto-loader';

export interface RecordVersionReply {
  'bootId'?: (string);
  'incarnation'?: (number | string | Long);
}

export interface RecordVersionReply__Output {
  'bootId': (string);
  'incarnation': (number);
}
