// Original file: proto/clusteros/v1/operation.proto

export type OperationKind = '' | 'join' | 'leave' | 'recover' | 'reboot' | 'remove' | 'move-disk' | 'backup' | 'restore' | 'upgrade' | 'check-backup' | 'restore-files' | 'move-storage' | 'rename';
export type OperationKind__Output = OperationKind;
