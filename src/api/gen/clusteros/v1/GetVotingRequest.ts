// Original file: proto/clusteros/v1/cluster.proto


export interface GetVotingRequest {
}

export interface GetVotingRequest__Output {
}
