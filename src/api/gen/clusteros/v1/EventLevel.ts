// Original file: proto/clusteros/v1/cluster.proto

export type EventLevel = '' | 'info' | 'warn' | 'error';
export type EventLevel__Output = EventLevel;
