// Original file: proto/clusteros/v1/backup.proto


export interface GetBackupStatusRequest {
}

export interface GetBackupStatusRequest__Output {
}
