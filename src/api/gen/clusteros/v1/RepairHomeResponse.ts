// Original file: proto/clusteros/v1/home.proto

import type { Long } from '@grpc/proto-loader';

export interface RepairHomeResponse {
  'paths'?: readonly (string)[];
  'operation'?: (number | string | Long);
}

export interface RepairHomeResponse__Output {
  'paths': (string)[];
  'operation': (number);
}
