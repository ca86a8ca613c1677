// Original file: proto/clusteros/v1/kubernetes.proto

import type { Snapshot as _clusteros_v1_Snapshot, Snapshot__Output as _clusteros_v1_Snapshot__Output } from '../../clusteros/v1/Snapshot.ts';

export interface ListSnapshotsResponse {
  'snapshots'?: readonly (_clusteros_v1_Snapshot)[];
  'silent'?: readonly (string)[];
  'servers'?: (number);
}

export interface ListSnapshotsResponse__Output {
  'snapshots': (_clusteros_v1_Snapshot__Output)[];
  'silent': (string)[];
  'servers': (number);
}
