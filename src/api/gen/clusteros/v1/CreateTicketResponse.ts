// Original file: proto/clusteros/v1/access.proto

import type { Long } from '@grpc/proto-loader';

export interface CreateTicketResponse {
  'ticket'?: (string);
  'untilMs'?: (number | string | Long);
}

export interface CreateTicketResponse__Output {
  'ticket': (string);
  'untilMs': (number);
}
