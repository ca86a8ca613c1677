// Original file: proto/clusteros/v1/job.proto


export interface Tunnel {
  'user'?: (string);
  'host'?: (string);
  'localPort'?: (number);
  'target'?: (string);
  'port'?: (number);
  'job'?: (string);
}

export interface Tunnel__Output {
  'user': (string);
  'host': (string);
  'localPort': (number);
  'target': (string);
  'port': (number);
  'job': (string);
}
