// Original file: proto/clusteros/v1/job.proto

import type { Tunnel as _clusteros_v1_Tunnel, Tunnel__Output as _clusteros_v1_Tunnel__Output } from '../../clusteros/v1/Tunnel.ts';

export interface Route {
  'link'?: (string);
  'tunnel'?: (_clusteros_v1_Tunnel | null);
}

export interface Route__Output {
  'link': (string);
  'tunnel': (_clusteros_v1_Tunnel__Output | null);
}
