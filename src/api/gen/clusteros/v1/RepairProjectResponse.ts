// Original file: proto/clusteros/v1/user.proto

import type { TaskState as _clusteros_v1_TaskState, TaskState__Output as _clusteros_v1_TaskState__Output } from '../../clusteros/v1/TaskState.ts';
import type { Long } from '@grpc/proto-loader';

export interface RepairProjectResponse {
  'state'?: (_clusteros_v1_TaskState);
  'text'?: (string);
  'changed'?: (number | string | Long);
  'withheld'?: (number | string | Long);
  'failed'?: (number | string | Long);
  'cause'?: (string);
  'repositories'?: readonly (string)[];
  'ofSystem'?: (number | string | Long);
}

export interface RepairProjectResponse__Output {
  'state': (_clusteros_v1_TaskState__Output);
  'text': (string);
  'changed': (number);
  'withheld': (number);
  'failed': (number);
  'cause': (string);
  'repositories': (string)[];
  'ofSystem': (number);
}
