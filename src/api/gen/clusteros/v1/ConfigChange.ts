// Original file: proto/clusteros/v1/config.proto

import type { PendingSection as _clusteros_v1_PendingSection, PendingSection__Output as _clusteros_v1_PendingSection__Output } from '../../clusteros/v1/PendingSection.ts';
import type { Long } from '@grpc/proto-loader';

export interface ConfigChange {
  'changes'?: readonly (string)[];
  'disruptions'?: readonly (string)[];
  'version'?: (number | string | Long);
  'pending'?: readonly (_clusteros_v1_PendingSection)[];
  'idle'?: readonly (string)[];
}

export interface ConfigChange__Output {
  'changes': (string)[];
  'disruptions': (string)[];
  'version': (number);
  'pending': (_clusteros_v1_PendingSection__Output)[];
  'idle': (string)[];
}
