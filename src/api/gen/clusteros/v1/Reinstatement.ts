// Original file: proto/clusteros/v1/config.proto


export interface Reinstatement {
  'name'?: (string);
  'rights'?: readonly (string)[];
}

export interface Reinstatement__Output {
  'name': (string);
  'rights': (string)[];
}
