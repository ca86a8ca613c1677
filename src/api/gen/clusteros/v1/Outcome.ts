// Original file: proto/clusteros/v1/operation.proto

export type Outcome = '' | 'running' | 'done' | 'failed';
export type Outcome__Output = Outcome;
