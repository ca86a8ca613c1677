// Original file: proto/clusteros/v1/job.proto

import type { NotebookState as _clusteros_v1_NotebookState, NotebookState__Output as _clusteros_v1_NotebookState__Output } from '../../clusteros/v1/NotebookState.ts';
import type { Tunnel as _clusteros_v1_Tunnel, Tunnel__Output as _clusteros_v1_Tunnel__Output } from '../../clusteros/v1/Tunnel.ts';
import type { Long } from '@grpc/proto-loader';

export interface Notebook {
  'job'?: (string);
  'name'?: (string);
  'state'?: (_clusteros_v1_NotebookState);
  'note'?: (string);
  'link'?: (string);
  'node'?: (string);
  'folder'?: (string);
  'limitAtMs'?: (number | string | Long);
  'tunnel'?: (_clusteros_v1_Tunnel | null);
}

export interface Notebook__Output {
  'job': (string);
  'name': (string);
  'state': (_clusteros_v1_NotebookState__Output);
  'note': (string);
  'link': (string);
  'node': (string);
  'folder': (string);
  'limitAtMs': (number);
  'tunnel': (_clusteros_v1_Tunnel__Output | null);
}
