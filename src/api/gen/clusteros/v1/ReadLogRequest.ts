// Original file: proto/clusteros/v1/console.proto


export interface ReadLogRequest {
  'member'?: (string);
  'unit'?: (string);
  'lines'?: (number);
  'cursor'?: (string);
}

export interface ReadLogRequest__Output {
  'member': (string);
  'unit': (string);
  'lines': (number);
  'cursor': (string);
}
