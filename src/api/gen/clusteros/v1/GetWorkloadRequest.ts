// Original file: proto/clusteros/v1/job.proto


export interface GetWorkloadRequest {
}

export interface GetWorkloadRequest__Output {
}
