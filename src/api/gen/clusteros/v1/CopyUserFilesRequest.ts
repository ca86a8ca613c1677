// Original file: proto/clusteros/v1/user.proto


export interface CopyUserFilesRequest {
  'name'?: (string);
  'member'?: (string);
  'id'?: (string);
  'dryRun'?: (boolean);
}

export interface CopyUserFilesRequest__Output {
  'name': (string);
  'member': (string);
  'id': (string);
  'dryRun': (boolean);
}
