// Original file: proto/clusteros/v1/job.proto

import type { RecoveredJob as _clusteros_v1_RecoveredJob, RecoveredJob__Output as _clusteros_v1_RecoveredJob__Output } from '../../clusteros/v1/RecoveredJob.ts';

export interface ListRecoveredJobsResponse {
  'jobs'?: readonly (_clusteros_v1_RecoveredJob)[];
}

export interface ListRecoveredJobsResponse__Output {
  'jobs': (_clusteros_v1_RecoveredJob__Output)[];
}
