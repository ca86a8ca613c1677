// Original file: proto/clusteros/v1/admin.proto


export interface PlanUpgradeRequest {
  'securityOnly'?: (boolean);
}

export interface PlanUpgradeRequest__Output {
  'securityOnly': (boolean);
}
