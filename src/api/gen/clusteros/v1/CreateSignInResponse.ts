// Original file: proto/clusteros/v1/user.proto

import type { Long } from '@grpc/proto-loader';

export interface CreateSignInResponse {
  'link'?: (string);
  'lifeMs'?: (number | string | Long);
}

export interface CreateSignInResponse__Output {
  'link': (string);
  'lifeMs': (number);
}
