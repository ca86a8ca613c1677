// Original file: proto/clusteros/v1/package.proto

import type { Package as _clusteros_v1_Package, Package__Output as _clusteros_v1_Package__Output } from '../../clusteros/v1/Package.ts';

export interface ListPackagesResponse {
  'packages'?: readonly (_clusteros_v1_Package)[];
}

export interface ListPackagesResponse__Output {
  'packages': (_clusteros_v1_Package__Output)[];
}
