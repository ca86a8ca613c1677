// Original file: proto/clusteros/v1/service.proto

import type { Long } from '@grpc/proto-loader';

export interface RecoverServiceResponse {
  'operation'?: (number | string | Long);
}

export interface RecoverServiceResponse__Output {
  'operation': (number);
}
