// Original file: proto/clusteros/v1/health.proto

import type { Severity as _clusteros_v1_Severity, Severity__Output as _clusteros_v1_Severity__Output } from '../../clusteros/v1/Severity.ts';
import type { Problem as _clusteros_v1_Problem, Problem__Output as _clusteros_v1_Problem__Output } from '../../clusteros/v1/Problem.ts';

export interface Problem {
  'code'?: (string);
  'member'?: (string);
  'args'?: ({[key: string]: string});
  'check'?: (string);
  'state'?: (string);
  'text'?: (string);
  'fix'?: (string);
  'severity'?: (_clusteros_v1_Severity);
  'reporter'?: (string);
  'service'?: (string);
  'role'?: (string);
  'step'?: (string);
  'consequences'?: readonly (string)[];
  'explains'?: readonly (_clusteros_v1_Problem)[];
}

export interface Problem__Output {
  'code': (string);
  'member': (string);
  'args': ({[key: string]: string});
  'check': (string);
  'state': (string);
  'text': (string);
  'fix': (string);
  'severity': (_clusteros_v1_Severity__Output);
  'reporter': (string);
  'service': (string);
  'role': (string);
  'step': (string);
  'consequences': (string)[];
  'explains': (_clusteros_v1_Problem__Output)[];
}
