// Original file: proto/clusteros/v1/member.proto


export interface GpuModel {
  'vendor'?: (string);
  'model'?: (string);
  'count'?: (number);
  'lacksDriver'?: (boolean);
}

export interface GpuModel__Output {
  'vendor': (string);
  'model': (string);
  'count': (number);
  'lacksDriver': (boolean);
}
