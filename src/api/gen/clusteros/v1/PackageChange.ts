// Original file: proto/clusteros/v1/upgrade.proto


export interface PackageChange {
  'name'?: (string);
  'from'?: (string);
  'to'?: (string);
  'platform'?: (string);
  'members'?: readonly (string)[];
}

export interface PackageChange__Output {
  'name': (string);
  'from': (string);
  'to': (string);
  'platform': (string);
  'members': (string)[];
}
