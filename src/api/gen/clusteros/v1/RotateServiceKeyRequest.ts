// Original file: proto/clusteros/v1/access.proto


export interface RotateServiceKeyRequest {
  'service'?: (string);
  'dryRun'?: (boolean);
}

export interface RotateServiceKeyRequest__Output {
  'service': (string);
  'dryRun': (boolean);
}
