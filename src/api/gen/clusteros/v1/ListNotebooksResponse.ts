// Original file: proto/clusteros/v1/job.proto

import type { Notebook as _clusteros_v1_Notebook, Notebook__Output as _clusteros_v1_Notebook__Output } from '../../clusteros/v1/Notebook.ts';

export interface ListNotebooksResponse {
  'notebooks'?: readonly (_clusteros_v1_Notebook)[];
  'folders'?: readonly (string)[];
}

export interface ListNotebooksResponse__Output {
  'notebooks': (_clusteros_v1_Notebook__Output)[];
  'folders': (string)[];
}
