// Original file: proto/clusteros/v1/backup.proto


export interface ImportStateRequest {
  'content'?: (Buffer | Uint8Array | string);
  'dryRun'?: (boolean);
}

export interface ImportStateRequest__Output {
  'content': (Buffer);
  'dryRun': (boolean);
}
