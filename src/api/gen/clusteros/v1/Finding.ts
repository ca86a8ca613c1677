// Original file: proto/clusteros/v1/health.proto

import type { FindingState as _clusteros_v1_FindingState, FindingState__Output as _clusteros_v1_FindingState__Output } from '../../clusteros/v1/FindingState.ts';

export interface Finding {
  'stage'?: (string);
  'state'?: (_clusteros_v1_FindingState);
  'text'?: (string);
  'fix'?: (string);
}

export interface Finding__Output {
  'stage': (string);
  'state': (_clusteros_v1_FindingState__Output);
  'text': (string);
  'fix': (string);
}
