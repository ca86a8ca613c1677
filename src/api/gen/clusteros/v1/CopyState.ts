// Original file: proto/clusteros/v1/service.proto

export type CopyState = '' | 'current' | 'behind' | 'none' | 'unknown';
export type CopyState__Output = CopyState;
