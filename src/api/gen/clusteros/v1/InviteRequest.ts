// Original file: proto/clusteros/v1/access.proto

import type { Long } from '@grpc/proto-loader';

export interface InviteRequest {
  'lifeMs'?: (number | string | Long);
}

export interface InviteRequest__Output {
  'lifeMs': (number);
}
