// Original file: proto/clusteros/v1/job.proto


export interface JobOutput {
  'path'?: (string);
  'text'?: (string);
  'problem'?: (string);
}

export interface JobOutput__Output {
  'path': (string);
  'text': (string);
  'problem': (string);
}
