// Original file: proto/clusteros/v1/user.proto

import type { TaskState as _clusteros_v1_TaskState, TaskState__Output as _clusteros_v1_TaskState__Output } from '../../clusteros/v1/TaskState.ts';
import type { FilePlan as _clusteros_v1_FilePlan, FilePlan__Output as _clusteros_v1_FilePlan__Output } from '../../clusteros/v1/FilePlan.ts';
import type { Long } from '@grpc/proto-loader';

export interface CopyUserFilesResponse {
  'state'?: (_clusteros_v1_TaskState);
  'text'?: (string);
  'plan'?: (_clusteros_v1_FilePlan | null);
  'isFirst'?: (boolean);
  'folder'?: (string);
  'skipped'?: (number | string | Long);
  'cause'?: (string);
}

export interface CopyUserFilesResponse__Output {
  'state': (_clusteros_v1_TaskState__Output);
  'text': (string);
  'plan': (_clusteros_v1_FilePlan__Output | null);
  'isFirst': (boolean);
  'folder': (string);
  'skipped': (number);
  'cause': (string);
}
