// Original file: proto/clusteros/v1/job.proto

import type { JobSample as _clusteros_v1_JobSample, JobSample__Output as _clusteros_v1_JobSample__Output } from '../../clusteros/v1/JobSample.ts';
import type { JobOutput as _clusteros_v1_JobOutput, JobOutput__Output as _clusteros_v1_JobOutput__Output } from '../../clusteros/v1/JobOutput.ts';

export interface JobProgress {
  'samples'?: readonly (_clusteros_v1_JobSample)[];
  'outputs'?: readonly (_clusteros_v1_JobOutput)[];
}

export interface JobProgress__Output {
  'samples': (_clusteros_v1_JobSample__Output)[];
  'outputs': (_clusteros_v1_JobOutput__Output)[];
}
