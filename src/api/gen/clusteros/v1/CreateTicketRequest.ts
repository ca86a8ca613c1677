// Original file: proto/clusteros/v1/access.proto

import type { Long } from '@grpc/proto-loader';

export interface CreateTicketRequest {
  'lifeMs'?: (number | string | Long);
}

export interface CreateTicketRequest__Output {
  'lifeMs': (number);
}
