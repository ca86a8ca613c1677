// Original file: proto/clusteros/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface RebootMemberReply {
  'operation'?: (number | string | Long);
}

export interface RebootMemberReply__Output {
  'operation': (number);
}
