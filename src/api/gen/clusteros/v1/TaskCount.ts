// Original file: proto/clusteros/v1/job.proto


export interface TaskCount {
  'state'?: (string);
  'count'?: (number);
}

export interface TaskCount__Output {
  'state': (string);
  'count': (number);
}
