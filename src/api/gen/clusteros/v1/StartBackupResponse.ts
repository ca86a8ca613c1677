// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface StartBackupResponse {
  'operation'?: (number | string | Long);
}

export interface StartBackupResponse__Output {
  'operation': (number);
}
