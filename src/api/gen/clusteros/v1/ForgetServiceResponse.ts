// Original file: proto/clusteros/v1/service.proto


export interface ForgetServiceResponse {
}

export interface ForgetServiceResponse__Output {
}
