// Original file: proto/clusteros/v1/cluster.proto


export interface GetVersionRequest {
}

export interface GetVersionRequest__Output {
}
