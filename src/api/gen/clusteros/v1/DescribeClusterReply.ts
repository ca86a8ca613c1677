// Original file: proto/clusteros/v1/peer.proto


export interface DescribeClusterReply {
  'facts'?: (string);
}

export interface DescribeClusterReply__Output {
  'facts': (string);
}
