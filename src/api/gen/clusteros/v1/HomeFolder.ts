// Original file: proto/clusteros/v1/home.proto

import type { Long } from '@grpc/proto-loader';

export interface HomeFolder {
  'name'?: (string);
  'bytes'?: (number | string | Long);
  'quotaBytes'?: (number | string | Long);
}

export interface HomeFolder__Output {
  'name': (string);
  'bytes': (number);
  'quotaBytes': (number);
}
