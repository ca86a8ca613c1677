// Original file: proto/clusteros/v1/member.proto


export interface LeaveClusterRequest {
  'dryRun'?: (boolean);
}

export interface LeaveClusterRequest__Output {
  'dryRun': (boolean);
}
