// Original file: proto/clusteros/v1/console.proto


export interface StartRunRequest {
  'script'?: (string);
  'members'?: readonly (string)[];
  'tags'?: ({[key: string]: string});
  'timeoutS'?: (number);
  'dryRun'?: (boolean);
}

export interface StartRunRequest__Output {
  'script': (string);
  'members': (string)[];
  'tags': ({[key: string]: string});
  'timeoutS': (number);
  'dryRun': (boolean);
}
