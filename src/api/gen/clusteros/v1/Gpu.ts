// Original file: proto/clusteros/v1/types.proto

import type { GpuHealth as _clusteros_v1_GpuHealth, GpuHealth__Output as _clusteros_v1_GpuHealth__Output } from '../../clusteros/v1/GpuHealth.ts';

export interface Gpu {
  'device'?: (string);
  'model'?: (string);
  'type'?: (string);
  'memoryMib'?: (number);
  'usedMib'?: (number);
  'busyPercent'?: (number);
  'celsius'?: (number);
  'jobs'?: readonly (string)[];
  'health'?: (_clusteros_v1_GpuHealth);
  'detail'?: (string);
}

export interface Gpu__Output {
  'device': (string);
  'model': (string);
  'type': (string);
  'memoryMib': (number);
  'usedMib': (number);
  'busyPercent': (number);
  'celsius': (number);
  'jobs': (string)[];
  'health': (_clusteros_v1_GpuHealth__Output);
  'detail': (string);
}
