// Original file: proto/clusteros/v1/member.proto


export interface AcceptGpusRequest {
  'member'?: (string);
}

export interface AcceptGpusRequest__Output {
  'member': (string);
}
