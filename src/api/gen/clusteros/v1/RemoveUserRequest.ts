// Original file: proto/clusteros/v1/user.proto


export interface RemoveUserRequest {
  'name'?: (string);
  'dryRun'?: (boolean);
  'force'?: (boolean);
}

export interface RemoveUserRequest__Output {
  'name': (string);
  'dryRun': (boolean);
  'force': (boolean);
}
