// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface FileVersion {
  'backup'?: (string);
  'atMs'?: (number | string | Long);
  'type'?: (string);
  'bytes'?: (number | string | Long);
  'modifiedAtMs'?: (number | string | Long);
}

export interface FileVersion__Output {
  'backup': (string);
  'atMs': (number);
  'type': (string);
  'bytes': (number);
  'modifiedAtMs': (number);
}
