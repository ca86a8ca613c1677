// Original file: proto/clusteros/v1/types.proto


export interface Gpu {
  'device'?: (string);
  'model'?: (string);
  'type'?: (string);
  'memoryMib'?: (number);
  'usedMib'?: (number);
  'busyPercent'?: (number);
  'celsius'?: (number);
  'jobs'?: (string)[];
  'health'?: (string);
  'detail'?: (string);
}

export interface Gpu__Output {
  'device': (string);
  'model': (string);
  'type': (string);
  'memoryMib': (number);
  'usedMib': (number);
  'busyPercent': (number);
  'celsius': (number);
  'jobs': (string)[];
  'health': (string);
  'detail': (string);
}
