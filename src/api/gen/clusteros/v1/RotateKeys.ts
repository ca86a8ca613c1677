// Original file: proto/clusteros/v1/member.proto

export type RotateKeys = '' | 'none' | 'all';
export type RotateKeys__Output = RotateKeys;
