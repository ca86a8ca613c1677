// Original file: proto/clusteros/v1/home.proto

import type { HomeFolder as _clusteros_v1_HomeFolder, HomeFolder__Output as _clusteros_v1_HomeFolder__Output } from '../../clusteros/v1/HomeFolder.ts';
import type { DataFolder as _clusteros_v1_DataFolder, DataFolder__Output as _clusteros_v1_DataFolder__Output } from '../../clusteros/v1/DataFolder.ts';
import type { Long } from '@grpc/proto-loader';

export interface GetHomeUsageResponse {
  'usedBytes'?: (number | string | Long);
  'freeBytes'?: (number | string | Long);
  'folders'?: readonly (_clusteros_v1_HomeFolder)[];
  'growthBytes'?: (number | string | Long);
  'dataFolders'?: readonly (_clusteros_v1_DataFolder)[];
  'problem'?: (string);
}

export interface GetHomeUsageResponse__Output {
  'usedBytes': (number);
  'freeBytes': (number);
  'folders': (_clusteros_v1_HomeFolder__Output)[];
  'growthBytes': (number);
  'dataFolders': (_clusteros_v1_DataFolder__Output)[];
  'problem': (string);
}
