// Original file: proto/clusteros/v1/console.proto


export interface ReadLogResponse {
  'text'?: (string);
  'cursor'?: (string);
}

export interface ReadLogResponse__Output {
  'text': (string);
  'cursor': (string);
}
