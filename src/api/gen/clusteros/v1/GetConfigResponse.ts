// Original file: proto/clusteros/v1/config.proto

import type { PendingSection as _clusteros_v1_PendingSection, PendingSection__Output as _clusteros_v1_PendingSection__Output } from '../../clusteros/v1/PendingSection.ts';
import type { Long } from '@grpc/proto-loader';

export interface GetConfigResponse {
  'document'?: (string);
  'version'?: (number | string | Long);
  'pending'?: readonly (_clusteros_v1_PendingSection)[];
  'json'?: (string);
}

export interface GetConfigResponse__Output {
  'document': (string);
  'version': (number);
  'pending': (_clusteros_v1_PendingSection__Output)[];
  'json': (string);
}
