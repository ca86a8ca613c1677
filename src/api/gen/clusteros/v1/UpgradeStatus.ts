// Original file: proto/clusteros/v1/admin.proto

import type { UpgradeStep as _clusteros_v1_UpgradeStep, UpgradeStep__Output as _clusteros_v1_UpgradeStep__Output } from '../../clusteros/v1/UpgradeStep.ts';

export interface UpgradeStatus {
  'state'?: (string);
  'summary'?: (string);
  'fix'?: (string);
  'members'?: (_clusteros_v1_UpgradeStep)[];
  'saved'?: (string)[];
}

export interface UpgradeStatus__Output {
  'state': (string);
  'summary': (string);
  'fix': (string);
  'members': (_clusteros_v1_UpgradeStep__Output)[];
  'saved': (string)[];
}
