// Original file: proto/clusteros/v1/home.proto


export interface CheckDiskRequest {
  'member'?: (string);
  'path'?: (string);
}

export interface CheckDiskRequest__Output {
  'member': (string);
  'path': (string);
}
