// Original file: proto/clusteros/v1/upgrade.proto

export type UpgradeStepName = '' | 'download' | 'queued' | 'busy' | 'drain' | 'evacuate' | 'install' | 'reboot' | 'check' | 'confirm' | 'rollback' | 'failed' | 'done';
export type UpgradeStepName__Output = UpgradeStepName;
