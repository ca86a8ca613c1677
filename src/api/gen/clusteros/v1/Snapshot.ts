// Original file: proto/clusteros/v1/kubernetes.proto

import type { Long } from '@grpc/proto-loader';

export interface Snapshot {
  'name'?: (string);
  'member'?: (string);
  'bytes'?: (number | string | Long);
  'atMs'?: (number | string | Long);
}

export interface Snapshot__Output {
  'name': (string);
  'member': (string);
  'bytes': (number);
  'atMs': (number);
}
