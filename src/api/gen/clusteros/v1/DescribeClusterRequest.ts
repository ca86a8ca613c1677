// Original file: proto/clusteros/v1/peer.proto


export interface DescribeClusterRequest {
}

export interface DescribeClusterRequest__Output {
}
