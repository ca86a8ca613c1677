// Original file: proto/clusteros/v1/member.proto

import type { Long } from '@grpc/proto-loader';

export interface LeaveClusterResponse {
  'effects'?: readonly (string)[];
  'operation'?: (number | string | Long);
  'isLast'?: (boolean);
}

export interface LeaveClusterResponse__Output {
  'effects': (string)[];
  'operation': (number);
  'isLast': (boolean);
}
