// Original file: proto/clusteros/v1/upgrade.proto

import type { UpgradeState as _clusteros_v1_UpgradeState, UpgradeState__Output as _clusteros_v1_UpgradeState__Output } from '../../clusteros/v1/UpgradeState.ts';

export interface SteerUpgradeRequest {
  'state'?: (_clusteros_v1_UpgradeState);
}

export interface SteerUpgradeRequest__Output {
  'state': (_clusteros_v1_UpgradeState__Output);
}
