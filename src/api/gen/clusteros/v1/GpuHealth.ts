// Original file: proto/clusteros/v1/types.proto

export type GpuHealth = '' | 'ok' | 'failing' | 'unused';
export type GpuHealth__Output = GpuHealth;
