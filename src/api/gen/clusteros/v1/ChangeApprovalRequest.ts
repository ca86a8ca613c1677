// Original file: proto/clusteros/v1/access.proto

import type { ApprovalMode as _clusteros_v1_ApprovalMode, ApprovalMode__Output as _clusteros_v1_ApprovalMode__Output } from '../../clusteros/v1/ApprovalMode.ts';

export interface ChangeApprovalRequest {
  'mode'?: (_clusteros_v1_ApprovalMode);
  'member'?: (string);
}

export interface ChangeApprovalRequest__Output {
  'mode': (_clusteros_v1_ApprovalMode__Output);
  'member': (string);
}
