// Original file: proto/clusteros/v1/member.proto

import type { GpuModel as _clusteros_v1_GpuModel, GpuModel__Output as _clusteros_v1_GpuModel__Output } from '../../clusteros/v1/GpuModel.ts';
import type { Long } from '@grpc/proto-loader';

export interface Facts {
  'arch'?: (string);
  'kernel'?: (string);
  'os'?: (string);
  'link'?: (string);
  'cores'?: (number);
  'memoryMib'?: (number | string | Long);
  'gpuCount'?: (number);
  'gpus'?: readonly (_clusteros_v1_GpuModel)[];
  'versions'?: ({[key: string]: string});
}

export interface Facts__Output {
  'arch': (string);
  'kernel': (string);
  'os': (string);
  'link': (string);
  'cores': (number);
  'memoryMib': (number);
  'gpuCount': (number);
  'gpus': (_clusteros_v1_GpuModel__Output)[];
  'versions': ({[key: string]: string});
}
