// Original file: proto/clusteros/v1/config.proto

import type { Place as _clusteros_v1_Place, Place__Output as _clusteros_v1_Place__Output } from '../../clusteros/v1/Place.ts';
import type { Long } from '@grpc/proto-loader';

export interface FilePlan {
  'places'?: readonly (_clusteros_v1_Place)[];
  'target'?: (string);
  'roomBytes'?: (number | string | Long);
  '_roomBytes'?: "roomBytes";
}

export interface FilePlan__Output {
  'places': (_clusteros_v1_Place__Output)[];
  'target': (string);
  'roomBytes'?: (number);
  '_roomBytes'?: "roomBytes";
}
