// Original file: proto/clusteros/v1/job.proto

import type { TaskCount as _clusteros_v1_TaskCount, TaskCount__Output as _clusteros_v1_TaskCount__Output } from '../../clusteros/v1/TaskCount.ts';
import type { Long } from '@grpc/proto-loader';

export interface JobRow {
  'id'?: (string);
  'name'?: (string);
  'user'?: (string);
  'state'?: (string);
  'note'?: (string);
  'partition'?: (string);
  'nodes'?: (string);
  'cores'?: (number);
  'submittedAtMs'?: (number | string | Long);
  'startedAtMs'?: (number | string | Long);
  'endedAtMs'?: (number | string | Long);
  'tasks'?: readonly (_clusteros_v1_TaskCount)[];
  'gpus'?: (number);
  'limitAtMs'?: (number | string | Long);
}

export interface JobRow__Output {
  'id': (string);
  'name': (string);
  'user': (string);
  'state': (string);
  'note': (string);
  'partition': (string);
  'nodes': (string);
  'cores': (number);
  'submittedAtMs': (number);
  'startedAtMs': (number);
  'endedAtMs': (number);
  'tasks': (_clusteros_v1_TaskCount__Output)[];
  'gpus': (number);
  'limitAtMs': (number);
}
