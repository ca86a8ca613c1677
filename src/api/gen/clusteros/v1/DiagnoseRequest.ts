// Original file: proto/clusteros/v1/health.proto


export interface DiagnoseRequest {
}

export interface DiagnoseRequest__Output {
}
