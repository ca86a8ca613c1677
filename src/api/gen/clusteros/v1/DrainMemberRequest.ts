// Original file: proto/clusteros/v1/member.proto

import type { Long } from '@grpc/proto-loader';

export interface DrainMemberRequest {
  'member'?: (string);
  'reason'?: (string);
  'requeue'?: (boolean);
  'requeueAfterMs'?: (number | string | Long);
}

export interface DrainMemberRequest__Output {
  'member': (string);
  'reason': (string);
  'requeue': (boolean);
  'requeueAfterMs': (number);
}
