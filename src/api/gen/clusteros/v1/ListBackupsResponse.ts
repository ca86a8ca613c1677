// Original file: proto/clusteros/v1/backup.proto

import type { Backup as _clusteros_v1_Backup, Backup__Output as _clusteros_v1_Backup__Output } from '../../clusteros/v1/Backup.ts';

export interface ListBackupsResponse {
  'backups'?: readonly (_clusteros_v1_Backup)[];
}

export interface ListBackupsResponse__Output {
  'backups': (_clusteros_v1_Backup__Output)[];
}
