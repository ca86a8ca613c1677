// Original file: proto/clusteros/v1/config.proto


export interface PendingSection {
  'section'?: (string);
  'detail'?: (string);
}

export interface PendingSection__Output {
  'section': (string);
  'detail': (string);
}
