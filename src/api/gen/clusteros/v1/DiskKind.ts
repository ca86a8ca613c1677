// Original file: proto/clusteros/v1/types.proto

export type DiskKind = '' | 'system' | 'scratch' | 'homes';
export type DiskKind__Output = DiskKind;
