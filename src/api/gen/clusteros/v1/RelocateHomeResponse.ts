// Original file: proto/clusteros/v1/home.proto

import type { Long } from '@grpc/proto-loader';

export interface RelocateHomeResponse {
  'effects'?: readonly (string)[];
  'operation'?: (number | string | Long);
}

export interface RelocateHomeResponse__Output {
  'effects': (string)[];
  'operation': (number);
}
