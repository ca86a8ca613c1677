// Original file: proto/clusteros/v1/cluster.proto


export interface GetLeaderRequest {
}

export interface GetLeaderRequest__Output {
}
