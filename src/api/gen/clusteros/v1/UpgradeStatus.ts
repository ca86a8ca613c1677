// Original file: proto/clusteros/v1/upgrade.proto

import type { UpgradeState as _clusteros_v1_UpgradeState, UpgradeState__Output as _clusteros_v1_UpgradeState__Output } from '../../clusteros/v1/UpgradeState.ts';
import type { UpgradeMember as _clusteros_v1_UpgradeMember, UpgradeMember__Output as _clusteros_v1_UpgradeMember__Output } from '../../clusteros/v1/UpgradeMember.ts';

export interface UpgradeStatus {
  'state'?: (_clusteros_v1_UpgradeState);
  'summary'?: (string);
  'fix'?: (string);
  'members'?: readonly (_clusteros_v1_UpgradeMember)[];
  'saved'?: readonly (string)[];
}

export interface UpgradeStatus__Output {
  'state': (_clusteros_v1_UpgradeState__Output);
  'summary': (string);
  'fix': (string);
  'members': (_clusteros_v1_UpgradeMember__Output)[];
  'saved': (string)[];
}
