// Original file: proto/clusteros/v1/config.proto

import type { Long } from '@grpc/proto-loader';

export interface ApplyConfigRequest {
  'document'?: (string);
  'fileName'?: (string);
  'version'?: (number | string | Long);
  'dryRun'?: (boolean);
  'force'?: (boolean);
  'webhook'?: (string);
  'heartbeatUrl'?: (string);
  'reinstate'?: readonly (string)[];
  '_version'?: "version";
}

export interface ApplyConfigRequest__Output {
  'document': (string);
  'fileName': (string);
  'version'?: (number);
  'dryRun': (boolean);
  'force': (boolean);
  'webhook': (string);
  'heartbeatUrl': (string);
  'reinstate': (string)[];
  '_version'?: "version";
}
