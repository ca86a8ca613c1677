// Original file: proto/clusteros/v1/job.proto

export type NotebookState = '' | 'waiting' | 'starting' | 'ready' | 'failed';
export type NotebookState__Output = NotebookState;
