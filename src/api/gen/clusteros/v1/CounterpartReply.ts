// Original file: proto/clusteros/v1/peer.proto


export interface CounterpartReply {
  'json'?: (string);
}

export interface CounterpartReply__Output {
  'json': (string);
}
