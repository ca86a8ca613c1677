// Original file: proto/clusteros/v1/service.proto


export interface ForgetServiceRequest {
  'service'?: (string);
}

export interface ForgetServiceRequest__Output {
  'service': (string);
}
