// Original file: proto/clusteros/v1/admin.proto


export interface UpgradeStep {
  'member'?: (string);
  'step'?: (string);
  'detail'?: (string);
}

export interface UpgradeStep__Output {
  'member': (string);
  'step': (string);
  'detail': (string);
}
