// Original file: proto/clusteros/v1/peer.proto


export interface FetchContentsRequest {
  'sha256'?: readonly (Buffer | Uint8Array | string)[];
}

export interface FetchContentsRequest__Output {
  'sha256': (Buffer)[];
}
