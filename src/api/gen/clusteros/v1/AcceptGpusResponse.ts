// Original file: proto/clusteros/v1/member.proto


export interface AcceptGpusResponse {
}

export interface AcceptGpusResponse__Output {
}
