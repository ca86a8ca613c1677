// Original file: proto/clusteros/v1/backup.proto

import type { FileVersion as _clusteros_v1_FileVersion, FileVersion__Output as _clusteros_v1_FileVersion__Output } from '../../clusteros/v1/FileVersion.ts';

export interface ListVersionsResponse {
  'versions'?: readonly (_clusteros_v1_FileVersion)[];
}

export interface ListVersionsResponse__Output {
  'versions': (_clusteros_v1_FileVersion__Output)[];
}
