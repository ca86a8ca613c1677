// Original file: proto/clusteros/v1/backup.proto

export type TaskState = '' | 'none' | 'running' | 'done' | 'failed';
export type TaskState__Output = TaskState;
