// Original file: proto/clusteros/v1/types.proto

export type ReportState = '' | 'starting' | 'ready' | 'draining' | 'drained' | 'failing' | 'released' | 'absent' | 'stale';
export type ReportState__Output = ReportState;
