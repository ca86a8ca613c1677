// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface ImportStateRequest {
  'content'?: (Buffer | Uint8Array | string);
  'dryRun'?: (boolean);
  'version'?: (number | string | Long);
  'reinstate'?: readonly (string)[];
  '_version'?: "version";
}

export interface ImportStateRequest__Output {
  'content': (Buffer);
  'dryRun': (boolean);
  'version'?: (number);
  'reinstate': (string)[];
  '_version'?: "version";
}
