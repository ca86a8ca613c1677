// Original file: proto/clusteros/v1/job.proto


export interface ListJobsRequest {
  'user'?: (string);
  'state'?: (string);
  'text'?: (string);
  'offset'?: (number);
  'sort'?: (string);
}

export interface ListJobsRequest__Output {
  'user': (string);
  'state': (string);
  'text': (string);
  'offset': (number);
  'sort': (string);
}
