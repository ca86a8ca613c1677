// Original file: proto/clusteros/v1/backup.proto


export interface GetRestoreStatusRequest {
  'credential'?: (string);
}

export interface GetRestoreStatusRequest__Output {
  'credential': (string);
}
