// Original file: proto/clusteros/v1/job.proto


export interface GetNotebookRouteRequest {
  'job'?: (string);
  'user'?: (string);
  'node'?: (string);
  'port'?: (number);
  'clientIp'?: (string);
}

export interface GetNotebookRouteRequest__Output {
  'job': (string);
  'user': (string);
  'node': (string);
  'port': (number);
  'clientIp': (string);
}
