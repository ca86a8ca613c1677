// Original file: proto/clusteros/v1/backup.proto


export interface RestoreClusterRequest {
  'backup'?: (string);
  'dryRun'?: (boolean);
  'onlyKubernetes'?: (boolean);
}

export interface RestoreClusterRequest__Output {
  'backup': (string);
  'dryRun': (boolean);
  'onlyKubernetes': (boolean);
}
