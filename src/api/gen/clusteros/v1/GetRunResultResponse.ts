// Original file: proto/clusteros/v1/console.proto


export interface GetRunResultResponse {
  'exitCode'?: (number);
  'output'?: (string);
  'isCut'?: (boolean);
  '_exitCode'?: "exitCode";
}

export interface GetRunResultResponse__Output {
  'exitCode'?: (number);
  'output': (string);
  'isCut': (boolean);
  '_exitCode'?: "exitCode";
}
