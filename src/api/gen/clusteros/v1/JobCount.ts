// Original file: proto/clusteros/v1/job.proto


export interface JobCount {
  'partition'?: (string);
  'state'?: (string);
  'count'?: (number);
}

export interface JobCount__Output {
  'partition': (string);
  'state': (string);
  'count': (number);
}
