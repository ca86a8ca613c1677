// Original file: proto/clusteros/v1/job.proto


export interface GetJobProgressRequest {
  'id'?: (string);
}

export interface GetJobProgressRequest__Output {
  'id': (string);
}
