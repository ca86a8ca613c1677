// Original file: proto/clusteros/v1/upgrade.proto

import type { PackageChange as _clusteros_v1_PackageChange, PackageChange__Output as _clusteros_v1_PackageChange__Output } from '../../clusteros/v1/PackageChange.ts';

export interface UpgradePlan {
  'changes'?: readonly (_clusteros_v1_PackageChange)[];
  'members'?: readonly (string)[];
  'rebooting'?: readonly (string)[];
  'notes'?: readonly (string)[];
}

export interface UpgradePlan__Output {
  'changes': (_clusteros_v1_PackageChange__Output)[];
  'members': (string)[];
  'rebooting': (string)[];
  'notes': (string)[];
}
