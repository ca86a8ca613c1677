// Original file: proto/clusteros/v1/backup.proto


export interface GetPasswordRequest {
}

export interface GetPasswordRequest__Output {
}
