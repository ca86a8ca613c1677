// Original file: proto/clusteros/v1/job.proto

import type { JobRow as _clusteros_v1_JobRow, JobRow__Output as _clusteros_v1_JobRow__Output } from '../../clusteros/v1/JobRow.ts';

export interface ListJobsResponse {
  'jobs'?: readonly (_clusteros_v1_JobRow)[];
  'total'?: (number);
  'users'?: readonly (string)[];
  'problem'?: (string);
}

export interface ListJobsResponse__Output {
  'jobs': (_clusteros_v1_JobRow__Output)[];
  'total': (number);
  'users': (string)[];
  'problem': (string);
}
