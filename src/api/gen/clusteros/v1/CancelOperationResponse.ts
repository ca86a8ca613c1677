// Original file: proto/clusteros/v1/operation.proto


export interface CancelOperationResponse {
}

export interface CancelOperationResponse__Output {
}
