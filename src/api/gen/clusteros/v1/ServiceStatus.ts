// Original file: proto/clusteros/v1/service.proto

import type { ServicePart as _clusteros_v1_ServicePart, ServicePart__Output as _clusteros_v1_ServicePart__Output } from '../../clusteros/v1/ServicePart.ts';

export interface ServiceStatus {
  'service'?: (string);
  'parts'?: readonly (_clusteros_v1_ServicePart)[];
}

export interface ServiceStatus__Output {
  'service': (string);
  'parts': (_clusteros_v1_ServicePart__Output)[];
}
