// Original file: proto/clusteros/v1/service.proto


export interface RecoverServiceRequest {
  'service'?: (string);
  'member'?: (string);
  'snapshot'?: (string);
}

export interface RecoverServiceRequest__Output {
  'service': (string);
  'member': (string);
  'snapshot': (string);
}
