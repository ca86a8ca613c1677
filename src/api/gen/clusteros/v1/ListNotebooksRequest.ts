// Original file: proto/clusteros/v1/job.proto


export interface ListNotebooksRequest {
  'clientIp'?: (string);
}

export interface ListNotebooksRequest__Output {
  'clientIp': (string);
}
