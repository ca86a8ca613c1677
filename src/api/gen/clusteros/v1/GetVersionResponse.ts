// Original file: proto/clusteros/v1/cluster.proto


export interface GetVersionResponse {
  'version'?: (string);
  'node'?: (string);
  'protocol'?: (number);
}

export interface GetVersionResponse__Output {
  'version': (string);
  'node': (string);
  'protocol': (number);
}
