// Original file: proto/clusteros/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface PersonUse {
  'user'?: (string);
  'coreHours'?: (number | string);
  'gpuHours'?: (number | string);
  'homeBytes'?: (number | string | Long);
}

export interface PersonUse__Output {
  'user': (string);
  'coreHours': (number);
  'gpuHours': (number);
  'homeBytes': (number);
}
