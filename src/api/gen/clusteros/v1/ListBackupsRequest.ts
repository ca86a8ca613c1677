// Original file: proto/clusteros/v1/backup.proto


export interface ListBackupsRequest {
  'credential'?: (string);
}

export interface ListBackupsRequest__Output {
  'credential': (string);
}
