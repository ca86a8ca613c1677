// Original file: proto/clusteros/v1/admin.proto


export interface RunRequest {
  'script'?: (string);
  'members'?: (string)[];
  'tags'?: ({[key: string]: string});
  'timeoutS'?: (number);
  'dryRun'?: (boolean);
}

export interface RunRequest__Output {
  'script': (string);
  'members': (string)[];
  'tags': ({[key: string]: string});
  'timeoutS': (number);
  'dryRun': (boolean);
}
