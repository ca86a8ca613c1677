// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface ExportStateResponse {
  'content'?: (Buffer | Uint8Array | string);
  'index'?: (number | string | Long);
}

export interface ExportStateResponse__Output {
  'content': (Buffer);
  'index': (number);
}
