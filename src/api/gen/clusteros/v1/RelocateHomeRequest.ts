// Original file: proto/clusteros/v1/home.proto


export interface RelocateHomeRequest {
  'dryRun'?: (boolean);
}

export interface RelocateHomeRequest__Output {
  'dryRun': (boolean);
}
