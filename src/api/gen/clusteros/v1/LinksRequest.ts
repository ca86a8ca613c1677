// Original file: proto/clusteros/v1/peer.proto


export interface LinksRequest {
  'members'?: readonly (string)[];
}

export interface LinksRequest__Output {
  'members': (string)[];
}
