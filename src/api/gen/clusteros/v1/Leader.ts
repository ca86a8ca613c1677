// Original file: proto/clusteros/v1/cluster.proto

import type { Long } from '@grpc/proto-loader';

export interface Leader {
  'id'?: (string);
  'name'?: (string);
  'address'?: (string);
  'term'?: (number | string | Long);
  'sinceMs'?: (number | string | Long);
  'confirmed'?: (boolean);
}

export interface Leader__Output {
  'id': (string);
  'name': (string);
  'address': (string);
  'term': (number);
  'sinceMs': (number);
  'confirmed': (boolean);
}
