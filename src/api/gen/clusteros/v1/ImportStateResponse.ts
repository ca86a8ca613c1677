// Original file: proto/clusteros/v1/backup.proto


export interface ImportStateResponse {
  'changes'?: readonly (string)[];
}

export interface ImportStateResponse__Output {
  'changes': (string)[];
}
