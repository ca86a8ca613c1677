// Original file: proto/clusteros/v1/admin.proto


export interface SteerUpgradeRequest {
  'state'?: (string);
}

export interface SteerUpgradeRequest__Output {
  'state': (string);
}
