// Original file: proto/clusteros/v1/access.proto


export interface RotateClusterKeyRequest {
  'dryRun'?: (boolean);
}

export interface RotateClusterKeyRequest__Output {
  'dryRun': (boolean);
}
