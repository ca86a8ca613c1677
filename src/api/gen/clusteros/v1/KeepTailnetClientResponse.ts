// Original file: proto/clusteros/v1/access.proto


export interface KeepTailnetClientResponse {
}

export interface KeepTailnetClientResponse__Output {
}
