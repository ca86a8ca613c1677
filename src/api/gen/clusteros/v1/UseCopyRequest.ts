// Original file: proto/clusteros/v1/home.proto


export interface UseCopyRequest {
  'member'?: (string);
  'dryRun'?: (boolean);
  'confirmed'?: readonly (string)[];
}

export interface UseCopyRequest__Output {
  'member': (string);
  'dryRun': (boolean);
  'confirmed': (string)[];
}
