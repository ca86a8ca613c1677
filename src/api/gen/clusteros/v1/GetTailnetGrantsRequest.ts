// Original file: proto/clusteros/v1/access.proto


export interface GetTailnetGrantsRequest {
}

export interface GetTailnetGrantsRequest__Output {
}
