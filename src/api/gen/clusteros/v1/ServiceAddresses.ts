// Original file: proto/clusteros/v1/job.proto


export interface ServiceAddresses {
  'namespace'?: (string);
  'name'?: (string);
  'owner'?: (string);
  'addresses'?: readonly (string)[];
  'isOnTailnet'?: (boolean);
}

export interface ServiceAddresses__Output {
  'namespace': (string);
  'name': (string);
  'owner': (string);
  'addresses': (string)[];
  'isOnTailnet': (boolean);
}
