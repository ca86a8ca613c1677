// Original file: proto/clusteros/v1/peer.proto


export interface CounterpartRequest {
  'name'?: (string);
  'json'?: (string);
}

export interface CounterpartRequest__Output {
  'name': (string);
  'json': (string);
}
