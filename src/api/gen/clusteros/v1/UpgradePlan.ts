// Original file: proto/clusteros/v1/admin.proto

import type { PackageChange as _clusteros_v1_PackageChange, PackageChange__Output as _clusteros_v1_PackageChange__Output } from '../../clusteros/v1/PackageChange.ts';

export interface UpgradePlan {
  'changes'?: (_clusteros_v1_PackageChange)[];
  'members'?: (string)[];
  'rebooting'?: (string)[];
  'notes'?: (string)[];
}

export interface UpgradePlan__Output {
  'changes': (_clusteros_v1_PackageChange__Output)[];
  'members': (string)[];
  'rebooting': (string)[];
  'notes': (string)[];
}
