// Original file: proto/clusteros/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface InviteReply {
  'invitation'?: (string);
  'line'?: (string);
  'untilMs'?: (number | string | Long);
}

export interface InviteReply__Output {
  'invitation': (string);
  'line': (string);
  'untilMs': (number);
}
