// Original file: proto/clusteros/v1/home.proto

import type { Long } from '@grpc/proto-loader';

export interface MoveDiskResponse {
  'operation'?: (number | string | Long);
}

export interface MoveDiskResponse__Output {
  'operation': (number);
}
