// Original file: proto/clusteros/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface JobSample {
  'atMs'?: (number | string | Long);
  'cores'?: (number | string);
  'memoryMib'?: (number | string);
  'gpuBusyPercent'?: (number | string);
}

export interface JobSample__Output {
  'atMs': (number);
  'cores': (number);
  'memoryMib': (number);
  'gpuBusyPercent': (number);
}
