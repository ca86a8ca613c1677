// Original file: proto/clusteros/v1/operation.proto

export type StepState = '' | 'pending' | 'running' | 'done' | 'failed';
export type StepState__Output = StepState;
