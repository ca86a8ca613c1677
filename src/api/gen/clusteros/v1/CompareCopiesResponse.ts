// Original file: proto/clusteros/v1/home.proto

import type { Long } from '@grpc/proto-loader';

export interface CompareCopiesResponse {
  'server'?: (string);
  'standby'?: (string);
  'isRunning'?: (boolean);
  'percent'?: (number);
  'differingBytes'?: (number | string | Long);
  'files'?: readonly (string)[];
  'areAllFiles'?: (boolean);
}

export interface CompareCopiesResponse__Output {
  'server': (string);
  'standby': (string);
  'isRunning': (boolean);
  'percent': (number);
  'differingBytes': (number);
  'files': (string)[];
  'areAllFiles': (boolean);
}
