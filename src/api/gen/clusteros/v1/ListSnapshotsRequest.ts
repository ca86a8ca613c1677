// Original file: proto/clusteros/v1/kubernetes.proto


export interface ListSnapshotsRequest {
}

export interface ListSnapshotsRequest__Output {
}
