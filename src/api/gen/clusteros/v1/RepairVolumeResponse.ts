// Original file: proto/clusteros/v1/home.proto


export interface RepairVolumeResponse {
  'progress'?: (string);
  'failure'?: (string);
  'findings'?: readonly (string)[];
  'isLossy'?: (boolean);
  'savedIn'?: (string);
  'heldBy'?: (string);
}

export interface RepairVolumeResponse__Output {
  'progress': (string);
  'failure': (string);
  'findings': (string)[];
  'isLossy': (boolean);
  'savedIn': (string);
  'heldBy': (string);
}
