// Original file: proto/clusteros/v1/kubernetes.proto

import type { Long } from '@grpc/proto-loader';

export interface CreateKubeconfigRequest {
  'member'?: (string);
  'lifeMs'?: (number | string | Long);
  'credential'?: (string);
}

export interface CreateKubeconfigRequest__Output {
  'member': (string);
  'lifeMs': (number);
  'credential': (string);
}
