// Original file: proto/clusteros/v1/backup.proto

import type { Reinstatement as _clusteros_v1_Reinstatement, Reinstatement__Output as _clusteros_v1_Reinstatement__Output } from '../../clusteros/v1/Reinstatement.ts';
import type { Long } from '@grpc/proto-loader';

export interface ImportStateResponse {
  'changes'?: readonly (string)[];
  'version'?: (number | string | Long);
  'reinstatements'?: readonly (_clusteros_v1_Reinstatement)[];
}

export interface ImportStateResponse__Output {
  'changes': (string)[];
  'version': (number);
  'reinstatements': (_clusteros_v1_Reinstatement__Output)[];
}
