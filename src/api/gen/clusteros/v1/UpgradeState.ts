// Original file: proto/clusteros/v1/upgrade.proto

export type UpgradeState = '' | 'running' | 'paused' | 'failed' | 'aborted' | 'done';
export type UpgradeState__Output = UpgradeState;
