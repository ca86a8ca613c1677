// Original file: proto/clusteros/v1/job.proto


export interface GetJobRequest {
  'id'?: (string);
  'credential'?: (string);
  'clientIp'?: (string);
}

export interface GetJobRequest__Output {
  'id': (string);
  'credential': (string);
  'clientIp': (string);
}
