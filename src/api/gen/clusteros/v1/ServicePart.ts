// Original file: proto/clusteros/v1/service.proto

import type { ServiceReport as _clusteros_v1_ServiceReport, ServiceReport__Output as _clusteros_v1_ServiceReport__Output } from '../../clusteros/v1/ServiceReport.ts';
import type { CopyState as _clusteros_v1_CopyState, CopyState__Output as _clusteros_v1_CopyState__Output } from '../../clusteros/v1/CopyState.ts';
import type { MemberState as _clusteros_v1_MemberState, MemberState__Output as _clusteros_v1_MemberState__Output } from '../../clusteros/v1/MemberState.ts';
import type { Long } from '@grpc/proto-loader';

export interface ServicePart {
  'member'?: (string);
  'report'?: (_clusteros_v1_ServiceReport | null);
  'holds'?: (boolean);
  'copy'?: (_clusteros_v1_CopyState);
  'behindMs'?: (number | string | Long);
  'copiedAtMs'?: (number | string | Long);
  'memberState'?: (_clusteros_v1_MemberState);
}

export interface ServicePart__Output {
  'member': (string);
  'report': (_clusteros_v1_ServiceReport__Output | null);
  'holds': (boolean);
  'copy': (_clusteros_v1_CopyState__Output);
  'behindMs': (number);
  'copiedAtMs': (number);
  'memberState': (_clusteros_v1_MemberState__Output);
}
