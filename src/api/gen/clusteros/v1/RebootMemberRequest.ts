// Original file: proto/clusteros/v1/member.proto

import type { Long } from '@grpc/proto-loader';

export interface RebootMemberRequest {
  'member'?: (string);
  'force'?: (boolean);
  'requeue'?: (boolean);
  'requeueAfterMs'?: (number | string | Long);
}

export interface RebootMemberRequest__Output {
  'member': (string);
  'force': (boolean);
  'requeue': (boolean);
  'requeueAfterMs': (number);
}
