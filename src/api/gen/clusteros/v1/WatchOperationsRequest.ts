// Original file: proto/clusteros/v1/operation.proto


export interface WatchOperationsRequest {
}

export interface WatchOperationsRequest__Output {
}
