// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface RestoreClusterResponse {
  'changes'?: readonly (string)[];
  'operation'?: (number | string | Long);
}

export interface RestoreClusterResponse__Output {
  'changes': (string)[];
  'operation': (number);
}
