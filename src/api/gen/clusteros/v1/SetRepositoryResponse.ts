// Original file: proto/clusteros/v1/backup.proto

import type { ConfigChange as _clusteros_v1_ConfigChange, ConfigChange__Output as _clusteros_v1_ConfigChange__Output } from '../../clusteros/v1/ConfigChange.ts';
import type { Long } from '@grpc/proto-loader';

export interface SetRepositoryResponse {
  'change'?: (_clusteros_v1_ConfigChange | null);
  'operation'?: (number | string | Long);
}

export interface SetRepositoryResponse__Output {
  'change': (_clusteros_v1_ConfigChange__Output | null);
  'operation': (number);
}
