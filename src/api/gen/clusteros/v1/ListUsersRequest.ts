// Original file: proto/clusteros/v1/user.proto


export interface ListUsersRequest {
}

export interface ListUsersRequest__Output {
}
