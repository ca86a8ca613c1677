// Original file: proto/clusteros/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface FinishedJob {
  'id'?: (string);
  'name'?: (string);
  'user'?: (string);
  'state'?: (string);
  'exitCode'?: (string);
  'endedAtMs'?: (number | string | Long);
}

export interface FinishedJob__Output {
  'id': (string);
  'name': (string);
  'user': (string);
  'state': (string);
  'exitCode': (string);
  'endedAtMs': (number);
}
