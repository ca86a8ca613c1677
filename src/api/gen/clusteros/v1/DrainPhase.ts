// Original file: proto/clusteros/v1/member.proto

export type DrainPhase = '' | 'draining' | 'drained';
export type DrainPhase__Output = DrainPhase;
