// Original file: proto/clusteros/v1/kubernetes.proto


export interface ListDatastoresRequest {
}

export interface ListDatastoresRequest__Output {
}
