// Original file: proto/clusteros/v1/admin.proto


export interface RestoreRequest {
  'content'?: (Buffer | Uint8Array | string);
  'dryRun'?: (boolean);
  'isNewCluster'?: (boolean);
}

export interface RestoreRequest__Output {
  'content': (Buffer);
  'dryRun': (boolean);
  'isNewCluster': (boolean);
}
