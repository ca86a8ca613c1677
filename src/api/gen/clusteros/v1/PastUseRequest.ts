// Original file: proto/clusteros/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface PastUseRequest {
  'sinceMs'?: (number | string | Long);
}

export interface PastUseRequest__Output {
  'sinceMs': (number);
}
