// Original file: proto/clusteros/v1/kubernetes.proto

import type { Long } from '@grpc/proto-loader';

export interface Datastore {
  'member'?: (string);
  'running'?: (boolean);
  'term'?: (number | string | Long);
  'index'?: (number | string | Long);
  'changedAtMs'?: (number | string | Long);
}

export interface Datastore__Output {
  'member': (string);
  'running': (boolean);
  'term': (number);
  'index': (number);
  'changedAtMs': (number);
}
