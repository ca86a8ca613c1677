// Original file: proto/clusteros/v1/health.proto


export interface TestNotificationRequest {
  'heartbeat'?: (boolean);
}

export interface TestNotificationRequest__Output {
  'heartbeat': (boolean);
}
