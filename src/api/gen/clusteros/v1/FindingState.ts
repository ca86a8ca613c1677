// Original file: proto/clusteros/v1/health.proto

export type FindingState = '' | 'ok' | 'note' | 'skipped' | 'broken';
export type FindingState__Output = FindingState;
