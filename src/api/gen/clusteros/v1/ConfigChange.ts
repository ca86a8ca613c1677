// Original file: proto/clusteros/v1/config.proto

import type { PendingSection as _clusteros_v1_PendingSection, PendingSection__Output as _clusteros_v1_PendingSection__Output } from '../../clusteros/v1/PendingSection.ts';
import type { FilePlan as _clusteros_v1_FilePlan, FilePlan__Output as _clusteros_v1_FilePlan__Output } from '../../clusteros/v1/FilePlan.ts';
import type { Reinstatement as _clusteros_v1_Reinstatement, Reinstatement__Output as _clusteros_v1_Reinstatement__Output } from '../../clusteros/v1/Reinstatement.ts';
import type { Long } from '@grpc/proto-loader';

export interface ConfigChange {
  'changes'?: readonly (string)[];
  'disruptions'?: readonly (string)[];
  'version'?: (number | string | Long);
  'pending'?: readonly (_clusteros_v1_PendingSection)[];
  'idle'?: readonly (string)[];
  'operations'?: readonly (number | string | Long)[];
  'plan'?: (_clusteros_v1_FilePlan | null);
  'reinstatements'?: readonly (_clusteros_v1_Reinstatement)[];
}

export interface ConfigChange__Output {
  'changes': (string)[];
  'disruptions': (string)[];
  'version': (number);
  'pending': (_clusteros_v1_PendingSection__Output)[];
  'idle': (string)[];
  'operations': (number)[];
  'plan': (_clusteros_v1_FilePlan__Output | null);
  'reinstatements': (_clusteros_v1_Reinstatement__Output)[];
}
