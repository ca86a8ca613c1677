// Original file: proto/clusteros/v1/types.proto

import type { Long } from '@grpc/proto-loader';

export interface DataFolder {
  'path'?: (string);
  'source'?: (string);
  'readOnly'?: (boolean);
  'isAvailable'?: (boolean);
  'sizeBytes'?: (number | string | Long);
  'freeBytes'?: (number | string | Long);
}

export interface DataFolder__Output {
  'path': (string);
  'source': (string);
  'readOnly': (boolean);
  'isAvailable': (boolean);
  'sizeBytes': (number);
  'freeBytes': (number);
}
