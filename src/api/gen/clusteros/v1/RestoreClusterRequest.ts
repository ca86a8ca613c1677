// Original file: proto/clusteros/v1/backup.proto


export interface RestoreClusterRequest {
  'backup'?: (string);
  'dryRun'?: (boolean);
  'onlyKubernetes'?: (boolean);
  'reinstate'?: readonly (string)[];
}

export interface RestoreClusterRequest__Output {
  'backup': (string);
  'dryRun': (boolean);
  'onlyKubernetes': (boolean);
  'reinstate': (string)[];
}
