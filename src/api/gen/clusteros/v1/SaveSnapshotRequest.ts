// Original file: proto/clusteros/v1/kubernetes.proto


export interface SaveSnapshotRequest {
  'member'?: (string);
  'name'?: (string);
}

export interface SaveSnapshotRequest__Output {
  'member': (string);
  'name': (string);
}
