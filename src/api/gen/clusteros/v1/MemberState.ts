// Original file: proto/clusteros/v1/member.proto

export type MemberState = '' | 'alive' | 'suspect' | 'degraded' | 'dead' | 'left';
export type MemberState__Output = MemberState;
