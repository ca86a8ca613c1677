// Original file: proto/clusteros/v1/operation.proto

import type { StepState as _clusteros_v1_StepState, StepState__Output as _clusteros_v1_StepState__Output } from '../../clusteros/v1/StepState.ts';

export interface OperationStep {
  'name'?: (string);
  'state'?: (_clusteros_v1_StepState);
  'detail'?: (string);
  'answered'?: readonly (string)[];
}

export interface OperationStep__Output {
  'name': (string);
  'state': (_clusteros_v1_StepState__Output);
  'detail': (string);
  'answered': (string)[];
}
