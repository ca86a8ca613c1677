// Original file: proto/clusteros/v1/health.proto

import type { Long } from '@grpc/proto-loader';

export interface CheckReportsResponse {
  'generation'?: (number | string | Long);
  'behind'?: readonly (string)[];
  'silent'?: readonly (string)[];
}

export interface CheckReportsResponse__Output {
  'generation': (number);
  'behind': (string)[];
  'silent': (string)[];
}
