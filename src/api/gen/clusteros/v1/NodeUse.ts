// Original file: proto/clusteros/v1/job.proto

import type { KubernetesState as _clusteros_v1_KubernetesState, KubernetesState__Output as _clusteros_v1_KubernetesState__Output } from '../../clusteros/v1/KubernetesState.ts';
import type { Gpu as _clusteros_v1_Gpu, Gpu__Output as _clusteros_v1_Gpu__Output } from '../../clusteros/v1/Gpu.ts';
import type { Disk as _clusteros_v1_Disk, Disk__Output as _clusteros_v1_Disk__Output } from '../../clusteros/v1/Disk.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeUse {
  'member'?: (string);
  'load'?: (number | string);
  'memoryAvailableMib'?: (number | string | Long);
  'coresAllocated'?: (number);
  'memoryAllocatedMib'?: (number | string | Long);
  'gpusAllocated'?: (number);
  'kubernetes'?: (_clusteros_v1_KubernetesState);
  'pods'?: readonly (string)[];
  'gpus'?: readonly (_clusteros_v1_Gpu)[];
  'disks'?: readonly (_clusteros_v1_Disk)[];
  'coresFree'?: (number);
  'memoryFreeMib'?: (number | string | Long);
  'gpusFree'?: (number);
  'coresOffered'?: (number);
  'memoryOfferedMib'?: (number | string | Long);
  'whyClosed'?: (string);
}

export interface NodeUse__Output {
  'member': (string);
  'load': (number);
  'memoryAvailableMib': (number);
  'coresAllocated': (number);
  'memoryAllocatedMib': (number);
  'gpusAllocated': (number);
  'kubernetes': (_clusteros_v1_KubernetesState__Output);
  'pods': (string)[];
  'gpus': (_clusteros_v1_Gpu__Output)[];
  'disks': (_clusteros_v1_Disk__Output)[];
  'coresFree': (number);
  'memoryFreeMib': (number);
  'gpusFree': (number);
  'coresOffered': (number);
  'memoryOfferedMib': (number);
  'whyClosed': (string);
}
