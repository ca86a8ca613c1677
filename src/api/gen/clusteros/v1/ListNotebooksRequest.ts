// Original file: proto/clusteros/v1/job.proto


export interface ListNotebooksRequest {
}

export interface ListNotebooksRequest__Output {
}
