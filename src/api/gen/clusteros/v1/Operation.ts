// Original file: proto/clusteros/v1/operation.proto

import type { OperationKind as _clusteros_v1_OperationKind, OperationKind__Output as _clusteros_v1_OperationKind__Output } from '../../clusteros/v1/OperationKind.ts';
import type { Outcome as _clusteros_v1_Outcome, Outcome__Output as _clusteros_v1_Outcome__Output } from '../../clusteros/v1/Outcome.ts';
import type { OperationStep as _clusteros_v1_OperationStep, OperationStep__Output as _clusteros_v1_OperationStep__Output } from '../../clusteros/v1/OperationStep.ts';
import type { Long } from '@grpc/proto-loader';

export interface Operation {
  'id'?: (number | string | Long);
  'kind'?: (_clusteros_v1_OperationKind);
  'service'?: (string);
  'role'?: (string);
  'member'?: (string);
  'outcome'?: (_clusteros_v1_Outcome);
  'reason'?: (string);
  'openedAtMs'?: (number | string | Long);
  'closedAtMs'?: (number | string | Long);
  'token'?: (number | string | Long);
  'steps'?: readonly (_clusteros_v1_OperationStep)[];
}

export interface Operation__Output {
  'id': (number);
  'kind': (_clusteros_v1_OperationKind__Output);
  'service': (string);
  'role': (string);
  'member': (string);
  'outcome': (_clusteros_v1_Outcome__Output);
  'reason': (string);
  'openedAtMs': (number);
  'closedAtMs': (number);
  'token': (number);
  'steps': (_clusteros_v1_OperationStep__Output)[];
}
