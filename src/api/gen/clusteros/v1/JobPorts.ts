// Original file: proto/clusteros/v1/job.proto

import type { JobPort as _clusteros_v1_JobPort, JobPort__Output as _clusteros_v1_JobPort__Output } from '../../clusteros/v1/JobPort.ts';

export interface JobPorts {
  'listening'?: readonly (_clusteros_v1_JobPort)[];
  'others'?: (number);
  'unknownOn'?: readonly (string)[];
}

export interface JobPorts__Output {
  'listening': (_clusteros_v1_JobPort__Output)[];
  'others': (number);
  'unknownOn': (string)[];
}
