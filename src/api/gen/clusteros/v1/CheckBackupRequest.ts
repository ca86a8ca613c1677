// Original file: proto/clusteros/v1/backup.proto


export interface CheckBackupRequest {
  'readsAll'?: (boolean);
}

export interface CheckBackupRequest__Output {
  'readsAll': (boolean);
}
