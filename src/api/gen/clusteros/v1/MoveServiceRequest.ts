// Original file: proto/clusteros/v1/service.proto


export interface MoveServiceRequest {
  'service'?: (string);
  'member'?: (string);
}

export interface MoveServiceRequest__Output {
  'service': (string);
  'member': (string);
}
