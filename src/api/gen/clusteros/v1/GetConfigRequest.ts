// Original file: proto/clusteros/v1/config.proto


export interface GetConfigRequest {
}

export interface GetConfigRequest__Output {
}
