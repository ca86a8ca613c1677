// Original file: proto/clusteros/v1/access.proto


export interface NewMachine {
  'id'?: (string);
  'name'?: (string);
  'address'?: (string);
}

export interface NewMachine__Output {
  'id': (string);
  'name': (string);
  'address': (string);
}
