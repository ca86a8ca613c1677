// Original file: proto/clusteros/v1/package.proto


export interface Package {
  'name'?: (string);
  'tags'?: ({[key: string]: string});
}

export interface Package__Output {
  'name': (string);
  'tags': ({[key: string]: string});
}
