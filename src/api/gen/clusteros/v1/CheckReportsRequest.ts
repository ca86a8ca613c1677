// Original file: proto/clusteros/v1/health.proto

import type { Long } from '@grpc/proto-loader';

export interface CheckReportsRequest {
  'generation'?: (number | string | Long);
}

export interface CheckReportsRequest__Output {
  'generation': (number);
}
