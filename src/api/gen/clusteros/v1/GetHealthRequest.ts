// Original file: proto/clusteros/v1/health.proto


export interface GetHealthRequest {
}

export interface GetHealthRequest__Output {
}
