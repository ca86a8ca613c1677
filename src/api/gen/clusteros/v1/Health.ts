// Original file: proto/clusteros/v1/health.proto

import type { Verdict as _clusteros_v1_Verdict, Verdict__Output as _clusteros_v1_Verdict__Output } from '../../clusteros/v1/Verdict.ts';
import type { Check as _clusteros_v1_Check, Check__Output as _clusteros_v1_Check__Output } from '../../clusteros/v1/Check.ts';
import type { ClusterStatus as _clusteros_v1_ClusterStatus, ClusterStatus__Output as _clusteros_v1_ClusterStatus__Output } from '../../clusteros/v1/ClusterStatus.ts';
import type { Member as _clusteros_v1_Member, Member__Output as _clusteros_v1_Member__Output } from '../../clusteros/v1/Member.ts';
import type { Operation as _clusteros_v1_Operation, Operation__Output as _clusteros_v1_Operation__Output } from '../../clusteros/v1/Operation.ts';
import type { Problem as _clusteros_v1_Problem, Problem__Output as _clusteros_v1_Problem__Output } from '../../clusteros/v1/Problem.ts';
import type { Loss as _clusteros_v1_Loss, Loss__Output as _clusteros_v1_Loss__Output } from '../../clusteros/v1/Loss.ts';

export interface Health {
  'verdict'?: (_clusteros_v1_Verdict);
  'healthy'?: (boolean);
  'checks'?: readonly (_clusteros_v1_Check)[];
  'status'?: (_clusteros_v1_ClusterStatus | null);
  'members'?: readonly (_clusteros_v1_Member)[];
  'operations'?: readonly (_clusteros_v1_Operation)[];
  'problems'?: readonly (_clusteros_v1_Problem)[];
  'losses'?: readonly (_clusteros_v1_Loss)[];
}

export interface Health__Output {
  'verdict': (_clusteros_v1_Verdict__Output);
  'healthy': (boolean);
  'checks': (_clusteros_v1_Check__Output)[];
  'status': (_clusteros_v1_ClusterStatus__Output | null);
  'members': (_clusteros_v1_Member__Output)[];
  'operations': (_clusteros_v1_Operation__Output)[];
  'problems': (_clusteros_v1_Problem__Output)[];
  'losses': (_clusteros_v1_Loss__Output)[];
}
