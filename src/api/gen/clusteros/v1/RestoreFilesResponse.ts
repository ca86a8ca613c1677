// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface RestoreFilesResponse {
  'operation'?: (number | string | Long);
}

export interface RestoreFilesResponse__Output {
  'operation': (number);
}
