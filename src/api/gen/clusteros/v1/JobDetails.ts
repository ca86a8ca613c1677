// Original file: proto/clusteros/v1/job.proto

import type { JobOutput as _clusteros_v1_JobOutput, JobOutput__Output as _clusteros_v1_JobOutput__Output } from '../../clusteros/v1/JobOutput.ts';
import type { TaskCount as _clusteros_v1_TaskCount, TaskCount__Output as _clusteros_v1_TaskCount__Output } from '../../clusteros/v1/TaskCount.ts';
import type { JobPorts as _clusteros_v1_JobPorts, JobPorts__Output as _clusteros_v1_JobPorts__Output } from '../../clusteros/v1/JobPorts.ts';
import type { Long } from '@grpc/proto-loader';

export interface JobDetails {
  'id'?: (string);
  'name'?: (string);
  'user'?: (string);
  'state'?: (string);
  'why'?: (string);
  'fix'?: (string);
  'partition'?: (string);
  'nodes'?: readonly (string)[];
  'submittedAtMs'?: (number | string | Long);
  'expectedAtMs'?: (number | string | Long);
  'startedAtMs'?: (number | string | Long);
  'endedAtMs'?: (number | string | Long);
  'elapsedMs'?: (number | string | Long);
  'timeLimitMs'?: (number | string | Long);
  'exitCode'?: (number);
  'signal'?: (number);
  'cores'?: (number);
  'usedCores'?: (number | string);
  'memoryMib'?: (number | string | Long);
  'usedMemoryMib'?: (number | string | Long);
  'gpus'?: (number);
  'gpuBusyPercent'?: (number);
  'gpuMemoryMib'?: (number | string | Long);
  'outputs'?: readonly (_clusteros_v1_JobOutput)[];
  'tasks'?: readonly (_clusteros_v1_TaskCount)[];
  'ports'?: (_clusteros_v1_JobPorts | null);
}

export interface JobDetails__Output {
  'id': (string);
  'name': (string);
  'user': (string);
  'state': (string);
  'why': (string);
  'fix': (string);
  'partition': (string);
  'nodes': (string)[];
  'submittedAtMs': (number);
  'expectedAtMs': (number);
  'startedAtMs': (number);
  'endedAtMs': (number);
  'elapsedMs': (number);
  'timeLimitMs': (number);
  'exitCode': (number);
  'signal': (number);
  'cores': (number);
  'usedCores': (number);
  'memoryMib': (number);
  'usedMemoryMib': (number);
  'gpus': (number);
  'gpuBusyPercent': (number);
  'gpuMemoryMib': (number);
  'outputs': (_clusteros_v1_JobOutput__Output)[];
  'tasks': (_clusteros_v1_TaskCount__Output)[];
  'ports': (_clusteros_v1_JobPorts__Output | null);
}
