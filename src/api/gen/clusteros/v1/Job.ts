// Original file: proto/clusteros/v1/job.proto

import type { Long } from '@grpc/proto-loader';

export interface Job {
  'id'?: (string);
  'name'?: (string);
  'user'?: (string);
  'state'?: (string);
  'reason'?: (string);
  'partition'?: (string);
  'nodes'?: (string);
  'cores'?: (number);
  'submittedAtMs'?: (number | string | Long);
  'startedAtMs'?: (number | string | Long);
  'rawId'?: (string);
  'gpus'?: (number);
  'limitAtMs'?: (number | string | Long);
  'note'?: (string);
}

export interface Job__Output {
  'id': (string);
  'name': (string);
  'user': (string);
  'state': (string);
  'reason': (string);
  'partition': (string);
  'nodes': (string);
  'cores': (number);
  'submittedAtMs': (number);
  'startedAtMs': (number);
  'rawId': (string);
  'gpus': (number);
  'limitAtMs': (number);
  'note': (string);
}
