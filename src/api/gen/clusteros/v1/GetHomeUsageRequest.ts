// Original file: proto/clusteros/v1/home.proto


export interface GetHomeUsageRequest {
}

export interface GetHomeUsageRequest__Output {
}
