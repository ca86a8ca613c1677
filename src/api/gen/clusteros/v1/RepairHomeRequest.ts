// Original file: proto/clusteros/v1/home.proto


export interface RepairHomeRequest {
  'path'?: (string);
  'dryRun'?: (boolean);
}

export interface RepairHomeRequest__Output {
  'path': (string);
  'dryRun': (boolean);
}
