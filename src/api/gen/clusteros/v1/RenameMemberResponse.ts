// Original file: proto/clusteros/v1/member.proto

import type { Long } from '@grpc/proto-loader';

export interface RenameMemberResponse {
  'effects'?: readonly (string)[];
  'operation'?: (number | string | Long);
}

export interface RenameMemberResponse__Output {
  'effects': (string)[];
  'operation': (number);
}
