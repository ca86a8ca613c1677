// Original file: proto/clusteros/v1/home.proto


export interface MoveDiskRequest {
  'member'?: (string);
  'path'?: (string);
}

export interface MoveDiskRequest__Output {
  'member': (string);
  'path': (string);
}
