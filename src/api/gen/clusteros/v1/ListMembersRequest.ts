// Original file: proto/clusteros/v1/member.proto


export interface ListMembersRequest {
}

export interface ListMembersRequest__Output {
}
