// Original file: proto/clusteros/v1/upgrade.proto

import type { UpgradeStepName as _clusteros_v1_UpgradeStepName, UpgradeStepName__Output as _clusteros_v1_UpgradeStepName__Output } from '../../clusteros/v1/UpgradeStepName.ts';

export interface UpgradeMember {
  'member'?: (string);
  'step'?: (_clusteros_v1_UpgradeStepName);
  'detail'?: (string);
}

export interface UpgradeMember__Output {
  'member': (string);
  'step': (_clusteros_v1_UpgradeStepName__Output);
  'detail': (string);
}
