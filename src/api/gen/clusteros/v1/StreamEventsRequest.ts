// Original file: proto/clusteros/v1/cluster.proto

import type { Long } from '@grpc/proto-loader';

export interface StreamEventsRequest {
  'follow'?: (boolean);
  'sinceMs'?: (number | string | Long);
  'local'?: (boolean);
}

export interface StreamEventsRequest__Output {
  'follow': (boolean);
  'sinceMs': (number);
  'local': (boolean);
}
