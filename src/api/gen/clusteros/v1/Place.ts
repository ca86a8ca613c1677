// Original file: proto/clusteros/v1/config.proto

import type { PlaceEffect as _clusteros_v1_PlaceEffect, PlaceEffect__Output as _clusteros_v1_PlaceEffect__Output } from '../../clusteros/v1/PlaceEffect.ts';
import type { Long } from '@grpc/proto-loader';

export interface Place {
  'member'?: (string);
  'path'?: (string);
  'effect'?: (_clusteros_v1_PlaceEffect);
  'files'?: (number | string | Long);
  'bytes'?: (number | string | Long);
  'isComplete'?: (boolean);
}

export interface Place__Output {
  'member': (string);
  'path': (string);
  'effect': (_clusteros_v1_PlaceEffect__Output);
  'files': (number);
  'bytes': (number);
  'isComplete': (boolean);
}
