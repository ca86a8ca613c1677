// Original file: proto/clusteros/v1/home.proto


export interface CompareCopiesRequest {
  'start'?: (boolean);
}

export interface CompareCopiesRequest__Output {
  'start': (boolean);
}
