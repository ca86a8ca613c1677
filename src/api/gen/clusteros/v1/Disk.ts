// Original file: proto/clusteros/v1/types.proto

import type { Long } from '@grpc/proto-loader';

export interface Disk {
  'name'?: (string);
  'sizeMib'?: (number | string | Long);
  'freeMib'?: (number | string | Long);
}

export interface Disk__Output {
  'name': (string);
  'sizeMib': (number);
  'freeMib': (number);
}
