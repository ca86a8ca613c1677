// Original file: proto/clusteros/v1/user.proto


export interface RepairProjectRequest {
  'name'?: (string);
  'id'?: (string);
  'credential'?: (string);
}

export interface RepairProjectRequest__Output {
  'name': (string);
  'id': (string);
  'credential': (string);
}
