// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface ImportStateResponse {
  'changes'?: readonly (string)[];
  'version'?: (number | string | Long);
}

export interface ImportStateResponse__Output {
  'changes': (string)[];
  'version': (number);
}
