// Original file: proto/clusteros/v1/operation.proto


export interface ListOperationsRequest {
}

export interface ListOperationsRequest__Output {
}
