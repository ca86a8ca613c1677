// Original file: proto/clusteros/v1/access.proto

import type { Long } from '@grpc/proto-loader';

export interface InviteResponse {
  'invitation'?: (string);
  'line'?: (string);
  'untilMs'?: (number | string | Long);
}

export interface InviteResponse__Output {
  'invitation': (string);
  'line': (string);
  'untilMs': (number);
}
