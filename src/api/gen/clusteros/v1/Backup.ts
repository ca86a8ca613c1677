// Original file: proto/clusteros/v1/backup.proto

import type { Long } from '@grpc/proto-loader';

export interface Backup {
  'id'?: (string);
  'atMs'?: (number | string | Long);
  'bytes'?: (number | string | Long);
  'cluster'?: (string);
  'hasHomes'?: (boolean);
  'isOwn'?: (boolean);
  'isPartial'?: (boolean);
}

export interface Backup__Output {
  'id': (string);
  'atMs': (number);
  'bytes': (number);
  'cluster': (string);
  'hasHomes': (boolean);
  'isOwn': (boolean);
  'isPartial': (boolean);
}
