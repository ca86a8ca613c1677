// Original file: proto/clusteros/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface Load {
  'endMs'?: (number | string | Long);
  'stepMs'?: (number | string | Long);
  'cores'?: readonly (number | string)[];
  'gpus'?: readonly (number | string)[];
  'waiting'?: readonly (number | string)[];
}

export interface Load__Output {
  'endMs': (number);
  'stepMs': (number);
  'cores': (number)[];
  'gpus': (number)[];
  'waiting': (number)[];
}
