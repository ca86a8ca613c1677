// Original file: proto/clusteros/v1/backup.proto

import type { FilePlan as _clusteros_v1_FilePlan, FilePlan__Output as _clusteros_v1_FilePlan__Output } from '../../clusteros/v1/FilePlan.ts';
import type { Reinstatement as _clusteros_v1_Reinstatement, Reinstatement__Output as _clusteros_v1_Reinstatement__Output } from '../../clusteros/v1/Reinstatement.ts';
import type { Long } from '@grpc/proto-loader';

export interface RestoreClusterResponse {
  'changes'?: readonly (string)[];
  'operation'?: (number | string | Long);
  'plan'?: (_clusteros_v1_FilePlan | null);
  'reinstatements'?: readonly (_clusteros_v1_Reinstatement)[];
}

export interface RestoreClusterResponse__Output {
  'changes': (string)[];
  'operation': (number);
  'plan': (_clusteros_v1_FilePlan__Output | null);
  'reinstatements': (_clusteros_v1_Reinstatement__Output)[];
}
