// Original file: proto/clusteros/v1/access.proto

export type ApprovalMode = '' | 'on' | 'off';
export type ApprovalMode__Output = ApprovalMode;
