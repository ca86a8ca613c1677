// Original file: proto/clusteros/v1/backup.proto


export interface StartBackupRequest {
}

export interface StartBackupRequest__Output {
}
