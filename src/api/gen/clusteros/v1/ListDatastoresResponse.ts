// Original file: proto/clusteros/v1/kubernetes.proto

import type { Datastore as _clusteros_v1_Datastore, Datastore__Output as _clusteros_v1_Datastore__Output } from '../../clusteros/v1/Datastore.ts';

export interface ListDatastoresResponse {
  'datastores'?: readonly (_clusteros_v1_Datastore)[];
  'silent'?: readonly (string)[];
  'servers'?: (number);
}

export interface ListDatastoresResponse__Output {
  'datastores': (_clusteros_v1_Datastore__Output)[];
  'silent': (string)[];
  'servers': (number);
}
