// Original file: proto/clusteros/v1/upgrade.proto


export interface PlanUpgradeRequest {
  'securityOnly'?: (boolean);
}

export interface PlanUpgradeRequest__Output {
  'securityOnly': (boolean);
}
