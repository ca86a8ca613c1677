// Original file: proto/clusteros/v1/backup.proto

import type { TaskState as _clusteros_v1_TaskState, TaskState__Output as _clusteros_v1_TaskState__Output } from '../../clusteros/v1/TaskState.ts';

export interface Task {
  'state'?: (_clusteros_v1_TaskState);
  'text'?: (string);
}

export interface Task__Output {
  'state': (_clusteros_v1_TaskState__Output);
  'text': (string);
}
