// Original file: proto/clusteros/v1/access.proto

import type { NewMachine as _clusteros_v1_NewMachine, NewMachine__Output as _clusteros_v1_NewMachine__Output } from '../../clusteros/v1/NewMachine.ts';

export interface ChangeApprovalResponse {
  'required'?: (boolean);
  'waiting'?: readonly (_clusteros_v1_NewMachine)[];
  'joining'?: readonly (_clusteros_v1_NewMachine)[];
}

export interface ChangeApprovalResponse__Output {
  'required': (boolean);
  'waiting': (_clusteros_v1_NewMachine__Output)[];
  'joining': (_clusteros_v1_NewMachine__Output)[];
}
