// Original file: proto/clusteros/v1/health.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CheckReportsRequest as _clusteros_v1_CheckReportsRequest, CheckReportsRequest__Output as _clusteros_v1_CheckReportsRequest__Output } from '../../clusteros/v1/CheckReportsRequest.ts';
import type { CheckReportsResponse as _clusteros_v1_CheckReportsResponse, CheckReportsResponse__Output as _clusteros_v1_CheckReportsResponse__Output } from '../../clusteros/v1/CheckReportsResponse.ts';
import type { DiagnoseRequest as _clusteros_v1_DiagnoseRequest, DiagnoseRequest__Output as _clusteros_v1_DiagnoseRequest__Output } from '../../clusteros/v1/DiagnoseRequest.ts';
import type { Finding as _clusteros_v1_Finding, Finding__Output as _clusteros_v1_Finding__Output } from '../../clusteros/v1/Finding.ts';
import type { GetHealthRequest as _clusteros_v1_GetHealthRequest, GetHealthRequest__Output as _clusteros_v1_GetHealthRequest__Output } from '../../clusteros/v1/GetHealthRequest.ts';
import type { Health as _clusteros_v1_Health, Health__Output as _clusteros_v1_Health__Output } from '../../clusteros/v1/Health.ts';
import type { TestNotificationRequest as _clusteros_v1_TestNotificationRequest, TestNotificationRequest__Output as _clusteros_v1_TestNotificationRequest__Output } from '../../clusteros/v1/TestNotificationRequest.ts';
import type { TestNotificationResponse as _clusteros_v1_TestNotificationResponse, TestNotificationResponse__Output as _clusteros_v1_TestNotificationResponse__Output } from '../../clusteros/v1/TestNotificationResponse.ts';

export interface HealthServiceClient extends grpc.Client {
  CheckReports(argument: _clusteros_v1_CheckReportsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  CheckReports(argument: _clusteros_v1_CheckReportsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  CheckReports(argument: _clusteros_v1_CheckReportsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  CheckReports(argument: _clusteros_v1_CheckReportsRequest, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  checkReports(argument: _clusteros_v1_CheckReportsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  checkReports(argument: _clusteros_v1_CheckReportsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  checkReports(argument: _clusteros_v1_CheckReportsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  checkReports(argument: _clusteros_v1_CheckReportsRequest, callback: grpc.requestCallback<_clusteros_v1_CheckReportsResponse__Output>): grpc.ClientUnaryCall;
  
  Diagnose(argument: _clusteros_v1_DiagnoseRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Finding__Output>;
  Diagnose(argument: _clusteros_v1_DiagnoseRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Finding__Output>;
  diagnose(argument: _clusteros_v1_DiagnoseRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Finding__Output>;
  diagnose(argument: _clusteros_v1_DiagnoseRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Finding__Output>;
  
  GetHealth(argument: _clusteros_v1_GetHealthRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  GetHealth(argument: _clusteros_v1_GetHealthRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  GetHealth(argument: _clusteros_v1_GetHealthRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  GetHealth(argument: _clusteros_v1_GetHealthRequest, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  getHealth(argument: _clusteros_v1_GetHealthRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  getHealth(argument: _clusteros_v1_GetHealthRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  getHealth(argument: _clusteros_v1_GetHealthRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  getHealth(argument: _clusteros_v1_GetHealthRequest, callback: grpc.requestCallback<_clusteros_v1_Health__Output>): grpc.ClientUnaryCall;
  
  TestNotification(argument: _clusteros_v1_TestNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  TestNotification(argument: _clusteros_v1_TestNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  TestNotification(argument: _clusteros_v1_TestNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  TestNotification(argument: _clusteros_v1_TestNotificationRequest, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _clusteros_v1_TestNotificationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _clusteros_v1_TestNotificationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _clusteros_v1_TestNotificationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  testNotification(argument: _clusteros_v1_TestNotificationRequest, callback: grpc.requestCallback<_clusteros_v1_TestNotificationResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface HealthServiceHandlers extends grpc.UntypedServiceImplementation {
  CheckReports: grpc.handleUnaryCall<_clusteros_v1_CheckReportsRequest__Output, _clusteros_v1_CheckReportsResponse>;
  
  Diagnose: grpc.handleServerStreamingCall<_clusteros_v1_DiagnoseRequest__Output, _clusteros_v1_Finding>;
  
  GetHealth: grpc.handleUnaryCall<_clusteros_v1_GetHealthRequest__Output, _clusteros_v1_Health>;
  
  TestNotification: grpc.handleUnaryCall<_clusteros_v1_TestNotificationRequest__Output, _clusteros_v1_TestNotificationResponse>;
  
}

export interface HealthServiceDefinition extends grpc.ServiceDefinition {
  CheckReports: MethodDefinition<_clusteros_v1_CheckReportsRequest, _clusteros_v1_CheckReportsResponse, _clusteros_v1_CheckReportsRequest__Output, _clusteros_v1_CheckReportsResponse__Output>
  Diagnose: MethodDefinition<_clusteros_v1_DiagnoseRequest, _clusteros_v1_Finding, _clusteros_v1_DiagnoseRequest__Output, _clusteros_v1_Finding__Output>
  GetHealth: MethodDefinition<_clusteros_v1_GetHealthRequest, _clusteros_v1_Health, _clusteros_v1_GetHealthRequest__Output, _clusteros_v1_Health__Output>
  TestNotification: MethodDefinition<_clusteros_v1_TestNotificationRequest, _clusteros_v1_TestNotificationResponse, _clusteros_v1_TestNotificationRequest__Output, _clusteros_v1_TestNotificationResponse__Output>
}
