// Original file: proto/clusteros/v1/job.proto


export interface ListRecoveredJobsRequest {
}

export interface ListRecoveredJobsRequest__Output {
}
