// Original file: proto/clusteros/v1/backup.proto


export interface ExportStateRequest {
}

export interface ExportStateRequest__Output {
}
