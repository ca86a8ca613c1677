// Original file: proto/clusteros/v1/home.proto


export interface RepairVolumeRequest {
  'start'?: (boolean);
  'zeroLog'?: (boolean);
}

export interface RepairVolumeRequest__Output {
  'start': (boolean);
  'zeroLog': (boolean);
}
