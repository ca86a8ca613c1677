// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface CheckBackupResponse {
  'operation'?: (number | string | Long);
}

export interface CheckBackupResponse__Output {
  'operation': (number);
}
