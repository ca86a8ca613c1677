// Original file: proto/clusteros/v1/job.proto

import type { Route as _clusteros_v1_Route, Route__Output as _clusteros_v1_Route__Output } from '../../clusteros/v1/Route.ts';

export interface JobPort {
  'node'?: (string);
  'port'?: (number);
  'program'?: (string);
  'isShared'?: (boolean);
  'notebook'?: (string);
  'route'?: (_clusteros_v1_Route | null);
  'isPrivate'?: (boolean);
}

export interface JobPort__Output {
  'node': (string);
  'port': (number);
  'program': (string);
  'isShared': (boolean);
  'notebook': (string);
  'route': (_clusteros_v1_Route__Output | null);
  'isPrivate': (boolean);
}
