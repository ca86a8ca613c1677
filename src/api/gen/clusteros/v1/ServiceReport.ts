// Original file: proto/clusteros/v1/types.proto

import type { ReportState as _clusteros_v1_ReportState, ReportState__Output as _clusteros_v1_ReportState__Output } from '../../clusteros/v1/ReportState.ts';
import type { Long } from '@grpc/proto-loader';

export interface ServiceReport {
  'service'?: (string);
  'role'?: (string);
  'token'?: (number | string | Long);
  'state'?: (_clusteros_v1_ReportState);
  'step'?: (string);
  'reason'?: (string);
  'detail'?: (string);
  'keyId'?: (string);
}

export interface ServiceReport__Output {
  'service': (string);
  'role': (string);
  'token': (number);
  'state': (_clusteros_v1_ReportState__Output);
  'step': (string);
  'reason': (string);
  'detail': (string);
  'keyId': (string);
}
