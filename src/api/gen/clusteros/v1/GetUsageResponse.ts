// Original file: proto/clusteros/v1/job.proto

import type { PersonUse as _clusteros_v1_PersonUse, PersonUse__Output as _clusteros_v1_PersonUse__Output } from '../../clusteros/v1/PersonUse.ts';

export interface GetUsageResponse {
  'people'?: readonly (_clusteros_v1_PersonUse)[];
  'problems'?: readonly (string)[];
}

export interface GetUsageResponse__Output {
  'people': (_clusteros_v1_PersonUse__Output)[];
  'problems': (string)[];
}
