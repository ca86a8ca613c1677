// Original file: proto/clusteros/v1/job.proto

import type { NotebookState as _clusteros_v1_NotebookState, NotebookState__Output as _clusteros_v1_NotebookState__Output } from '../../clusteros/v1/NotebookState.ts';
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
}
