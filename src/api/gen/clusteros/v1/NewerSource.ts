// Original file: proto/clusteros/v1/member.proto


export interface NewerSource {
  'name'?: (string);
  'version'?: (string);
  'ours'?: (string);
}

export interface NewerSource__Output {
  'name': (string);
  'version': (string);
  'ours': (string);
}
