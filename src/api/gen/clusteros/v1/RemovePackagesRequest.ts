// Original file: proto/clusteros/v1/package.proto


export interface RemovePackagesRequest {
  'names'?: readonly (string)[];
  'tags'?: ({[key: string]: string});
  'dryRun'?: (boolean);
  'force'?: (boolean);
}

export interface RemovePackagesRequest__Output {
  'names': (string)[];
  'tags': ({[key: string]: string});
  'dryRun': (boolean);
  'force': (boolean);
}
