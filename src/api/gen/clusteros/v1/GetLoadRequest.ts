// Original file: proto/clusteros/v1/job.proto


export interface GetLoadRequest {
  'isWeek'?: (boolean);
}

export interface GetLoadRequest__Output {
  'isWeek': (boolean);
}
