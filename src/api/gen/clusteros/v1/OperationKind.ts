// Original file: proto/clusteros/v1/operation.proto

export type OperationKind = '' | 'join' | 'leave' | 'recover' | 'reboot' | 'remove' | 'move-disk' | 'first-backup' | 'restore' | 'upgrade';
export type OperationKind__Output = OperationKind;
