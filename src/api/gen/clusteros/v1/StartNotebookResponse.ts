// Original file: proto/clusteros/v1/job.proto


export interface StartNotebookResponse {
  'job'?: (string);
}

export interface StartNotebookResponse__Output {
  'job': (string);
}
