// Original file: proto/clusteros/v1/package.proto


export interface AddPackagesRequest {
  'names'?: readonly (string)[];
  'tags'?: ({[key: string]: string});
  'dryRun'?: (boolean);
}

export interface AddPackagesRequest__Output {
  'names': (string)[];
  'tags': ({[key: string]: string});
  'dryRun': (boolean);
}
