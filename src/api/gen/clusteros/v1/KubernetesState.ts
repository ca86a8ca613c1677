// Original file: proto/clusteros/v1/job.proto

export type KubernetesState = '' | 'ready' | 'not-ready';
export type KubernetesState__Output = KubernetesState;
