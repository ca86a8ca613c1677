// Original file: proto/clusteros/v1/member.proto


export interface WatchMembersRequest {
}

export interface WatchMembersRequest__Output {
}
