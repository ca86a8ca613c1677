// Original file: proto/clusteros/v1/member.proto

import type { Long } from '@grpc/proto-loader';

export interface RebootMemberResponse {
  'operation'?: (number | string | Long);
}

export interface RebootMemberResponse__Output {
  'operation': (number);
}
