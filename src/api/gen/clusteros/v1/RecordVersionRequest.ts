// Original file: proto/clusteros/v1/peer.proto


export interface RecordVersionRequest {
}

export interface RecordVersionRequest__Output {
}
