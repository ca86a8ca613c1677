// Original file: proto/clusteros/v1/health.proto

export type Severity = '' | 'error' | 'warning' | 'progress' | 'notice';
export type Severity__Output = Severity;
