// Original file: proto/clusteros/v1/home.proto


export interface CheckDiskResponse {
  'disk'?: (string);
}

export interface CheckDiskResponse__Output {
  'disk': (string);
}
