// Original file: proto/clusteros/v1/peer.proto

import type { StateFile as _clusteros_v1_StateFile, StateFile__Output as _clusteros_v1_StateFile__Output } from '../../clusteros/v1/StateFile.ts';
import type { Long } from '@grpc/proto-loader';

export interface ManifestPart {
  'token'?: (number | string | Long);
  'generation'?: (number | string | Long);
  'atMs'?: (number | string | Long);
  'onlyChanges'?: (boolean);
  'files'?: readonly (_clusteros_v1_StateFile)[];
}

export interface ManifestPart__Output {
  'token': (number);
  'generation': (number);
  'atMs': (number);
  'onlyChanges': (boolean);
  'files': (_clusteros_v1_StateFile__Output)[];
}
