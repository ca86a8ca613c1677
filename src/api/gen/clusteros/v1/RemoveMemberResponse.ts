// Original file: proto/clusteros/v1/member.proto

import type { Long } from '@grpc/proto-loader';

export interface RemoveMemberResponse {
  'id'?: (string);
  'name'?: (string);
  'operation'?: (number | string | Long);
  'keys'?: readonly (string)[];
}

export interface RemoveMemberResponse__Output {
  'id': (string);
  'name': (string);
  'operation': (number);
  'keys': (string)[];
}
