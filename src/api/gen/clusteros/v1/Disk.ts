// Original file: proto/clusteros/v1/types.proto

import type { DiskKind as _clusteros_v1_DiskKind, DiskKind__Output as _clusteros_v1_DiskKind__Output } from '../../clusteros/v1/DiskKind.ts';
import type { Long } from '@grpc/proto-loader';

export interface Disk {
  'name'?: (_clusteros_v1_DiskKind);
  'sizeMib'?: (number | string | Long);
  'freeMib'?: (number | string | Long);
}

export interface Disk__Output {
  'name': (_clusteros_v1_DiskKind__Output);
  'sizeMib': (number);
  'freeMib': (number);
}
