// Original file: proto/clusteros/v1/health.proto


export interface TestNotificationRequest {
}

export interface TestNotificationRequest__Output {
}
