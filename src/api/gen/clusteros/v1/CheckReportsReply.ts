// Original file: proto/clusteros/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface CheckReportsReply {
  'generation'?: (number | string | Long);
  'behind'?: (string)[];
  'silent'?: (string)[];
}

export interface CheckReportsReply__Output {
  'generation': (number);
  'behind': (string)[];
  'silent': (string)[];
}
