// Original file: proto/clusteros/v1/backup.proto


export interface ListVersionsRequest {
  'credential'?: (string);
  'path'?: (string);
}

export interface ListVersionsRequest__Output {
  'credential': (string);
  'path': (string);
}
