// Original file: proto/clusteros/v1/job.proto


export interface StartNotebookRequest {
  'gpus'?: (string);
  'minutes'?: (number);
  'folder'?: (string);
}

export interface StartNotebookRequest__Output {
  'gpus': (string);
  'minutes': (number);
  'folder': (string);
}
