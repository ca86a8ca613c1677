// Original file: proto/clusteros/v1/health.proto


export interface TestNotificationResponse {
}

export interface TestNotificationResponse__Output {
}
