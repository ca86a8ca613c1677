// Original file: proto/clusteros/v1/backup.proto


export interface RestoreFilesRequest {
  'credential'?: (string);
  'path'?: (string);
  'backup'?: (string);
  'overwrite'?: (boolean);
  'dryRun'?: (boolean);
  'to'?: (string);
}

export interface RestoreFilesRequest__Output {
  'credential': (string);
  'path': (string);
  'backup': (string);
  'overwrite': (boolean);
  'dryRun': (boolean);
  'to': (string);
}
