// Original file: proto/clusteros/v1/peer.proto

import type { Gpu as _clusteros_v1_Gpu, Gpu__Output as _clusteros_v1_Gpu__Output } from '../../clusteros/v1/Gpu.ts';
import type { Disk as _clusteros_v1_Disk, Disk__Output as _clusteros_v1_Disk__Output } from '../../clusteros/v1/Disk.ts';
import type { Long } from '@grpc/proto-loader';

export interface UsageReply {
  'load'?: (number | string);
  'memoryAvailableMib'?: (number | string | Long);
  'gpus'?: readonly (_clusteros_v1_Gpu)[];
  'disks'?: readonly (_clusteros_v1_Disk)[];
}

export interface UsageReply__Output {
  'load': (number);
  'memoryAvailableMib': (number);
  'gpus': (_clusteros_v1_Gpu__Output)[];
  'disks': (_clusteros_v1_Disk__Output)[];
}
