// Original file: proto/clusteros/v1/backup.proto


export interface StartBackupResponse {
}

export interface StartBackupResponse__Output {
}
