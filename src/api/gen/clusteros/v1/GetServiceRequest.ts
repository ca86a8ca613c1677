// Original file: proto/clusteros/v1/service.proto


export interface GetServiceRequest {
  'service'?: (string);
}

export interface GetServiceRequest__Output {
  'service': (string);
}
