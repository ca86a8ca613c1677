// Original file: proto/clusteros/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface GetUsageRequest {
  'sinceMs'?: (number | string | Long);
}

export interface GetUsageRequest__Output {
  'sinceMs': (number);
}
