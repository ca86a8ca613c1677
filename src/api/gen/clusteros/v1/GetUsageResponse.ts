// Original file: proto/clusteros/v1/job.proto

import type { PersonUse as _clusteros_v1_PersonUse, PersonUse__Output as _clusteros_v1_PersonUse__Output } from '../../clusteros/v1/PersonUse.ts';
import type { FinishedJob as _clusteros_v1_FinishedJob, FinishedJob__Output as _clusteros_v1_FinishedJob__Output } from '../../clusteros/v1/FinishedJob.ts';

export interface GetUsageResponse {
  'people'?: readonly (_clusteros_v1_PersonUse)[];
  'finished'?: readonly (_clusteros_v1_FinishedJob)[];
  'problems'?: readonly (string)[];
}

export interface GetUsageResponse__Output {
  'people': (_clusteros_v1_PersonUse__Output)[];
  'finished': (_clusteros_v1_FinishedJob__Output)[];
  'problems': (string)[];
}
