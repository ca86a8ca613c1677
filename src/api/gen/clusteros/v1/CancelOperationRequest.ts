// Original file: proto/clusteros/v1/operation.proto

import type { Long } from '@grpc/proto-loader';

export interface CancelOperationRequest {
  'id'?: (number | string | Long);
  'dryRun'?: (boolean);
}

export interface CancelOperationRequest__Output {
  'id': (number);
  'dryRun': (boolean);
}
