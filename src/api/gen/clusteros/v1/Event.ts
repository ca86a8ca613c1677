// Original file: proto/clusteros/v1/cluster.proto

import type { EventLevel as _clusteros_v1_EventLevel, EventLevel__Output as _clusteros_v1_EventLevel__Output } from '../../clusteros/v1/EventLevel.ts';
import type { Long } from '@grpc/proto-loader';

export interface Event {
  'atMs'?: (number | string | Long);
  'event'?: (string);
  'member'?: (string);
  'message'?: (string);
  'fields'?: ({[key: string]: string});
  'level'?: (_clusteros_v1_EventLevel);
  'by'?: (string);
}

export interface Event__Output {
  'atMs': (number);
  'event': (string);
  'member': (string);
  'message': (string);
  'fields': ({[key: string]: string});
  'level': (_clusteros_v1_EventLevel__Output);
  'by': (string);
}
