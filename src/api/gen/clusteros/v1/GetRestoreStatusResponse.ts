// Original file: proto/clusteros/v1/backup.proto

import type { TaskState as _clusteros_v1_TaskState, TaskState__Output as _clusteros_v1_TaskState__Output } from '../../clusteros/v1/TaskState.ts';
import type { Long } from '@grpc/proto-loader';

export interface GetRestoreStatusResponse {
  'state'?: (_clusteros_v1_TaskState);
  'text'?: (string);
  'backup'?: (string);
  'atMs'?: (number | string | Long);
  'isResumed'?: (boolean);
  'files'?: (number | string | Long);
  'bytes'?: (number | string | Long);
  'kept'?: (number | string | Long);
  'blocked'?: readonly (string)[];
  'denied'?: (number | string | Long);
  'roomBytes'?: (number | string | Long);
  'caches'?: readonly (string)[];
  'fileBytesMax'?: (number | string | Long);
}

export interface GetRestoreStatusResponse__Output {
  'state': (_clusteros_v1_TaskState__Output);
  'text': (string);
  'backup': (string);
  'atMs': (number);
  'isResumed': (boolean);
  'files': (number);
  'bytes': (number);
  'kept': (number);
  'blocked': (string)[];
  'denied': (number);
  'roomBytes': (number);
  'caches': (string)[];
  'fileBytesMax': (number);
}
