// Original file: proto/clusteros/v1/console.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { GetRunResultRequest as _clusteros_v1_GetRunResultRequest, GetRunResultRequest__Output as _clusteros_v1_GetRunResultRequest__Output } from '../../clusteros/v1/GetRunResultRequest.ts';
import type { GetRunResultResponse as _clusteros_v1_GetRunResultResponse, GetRunResultResponse__Output as _clusteros_v1_GetRunResultResponse__Output } from '../../clusteros/v1/GetRunResultResponse.ts';
import type { GetSupportFilesRequest as _clusteros_v1_GetSupportFilesRequest, GetSupportFilesRequest__Output as _clusteros_v1_GetSupportFilesRequest__Output } from '../../clusteros/v1/GetSupportFilesRequest.ts';
import type { GetSupportFilesResponse as _clusteros_v1_GetSupportFilesResponse, GetSupportFilesResponse__Output as _clusteros_v1_GetSupportFilesResponse__Output } from '../../clusteros/v1/GetSupportFilesResponse.ts';
import type { ReadLogRequest as _clusteros_v1_ReadLogRequest, ReadLogRequest__Output as _clusteros_v1_ReadLogRequest__Output } from '../../clusteros/v1/ReadLogRequest.ts';
import type { ReadLogResponse as _clusteros_v1_ReadLogResponse, ReadLogResponse__Output as _clusteros_v1_ReadLogResponse__Output } from '../../clusteros/v1/ReadLogResponse.ts';
import type { StartRunRequest as _clusteros_v1_StartRunRequest, StartRunRequest__Output as _clusteros_v1_StartRunRequest__Output } from '../../clusteros/v1/StartRunRequest.ts';
import type { StartRunResponse as _clusteros_v1_StartRunResponse, StartRunResponse__Output as _clusteros_v1_StartRunResponse__Output } from '../../clusteros/v1/StartRunResponse.ts';

export interface ConsoleServiceClient extends grpc.Client {
  GetRunResult(argument: _clusteros_v1_GetRunResultRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  GetRunResult(argument: _clusteros_v1_GetRunResultRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  GetRunResult(argument: _clusteros_v1_GetRunResultRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  GetRunResult(argument: _clusteros_v1_GetRunResultRequest, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  getRunResult(argument: _clusteros_v1_GetRunResultRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  getRunResult(argument: _clusteros_v1_GetRunResultRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  getRunResult(argument: _clusteros_v1_GetRunResultRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  getRunResult(argument: _clusteros_v1_GetRunResultRequest, callback: grpc.requestCallback<_clusteros_v1_GetRunResultResponse__Output>): grpc.ClientUnaryCall;
  
  GetSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  GetSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  GetSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  GetSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  getSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  getSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  getSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  getSupportFiles(argument: _clusteros_v1_GetSupportFilesRequest, callback: grpc.requestCallback<_clusteros_v1_GetSupportFilesResponse__Output>): grpc.ClientUnaryCall;
  
  ReadLog(argument: _clusteros_v1_ReadLogRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  ReadLog(argument: _clusteros_v1_ReadLogRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  ReadLog(argument: _clusteros_v1_ReadLogRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  ReadLog(argument: _clusteros_v1_ReadLogRequest, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  readLog(argument: _clusteros_v1_ReadLogRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  readLog(argument: _clusteros_v1_ReadLogRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  readLog(argument: _clusteros_v1_ReadLogRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  readLog(argument: _clusteros_v1_ReadLogRequest, callback: grpc.requestCallback<_clusteros_v1_ReadLogResponse__Output>): grpc.ClientUnaryCall;
  
  StartRun(argument: _clusteros_v1_StartRunRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  StartRun(argument: _clusteros_v1_StartRunRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  StartRun(argument: _clusteros_v1_StartRunRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  StartRun(argument: _clusteros_v1_StartRunRequest, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  startRun(argument: _clusteros_v1_StartRunRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  startRun(argument: _clusteros_v1_StartRunRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  startRun(argument: _clusteros_v1_StartRunRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  startRun(argument: _clusteros_v1_StartRunRequest, callback: grpc.requestCallback<_clusteros_v1_StartRunResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface ConsoleServiceHandlers extends grpc.UntypedServiceImplementation {
  GetRunResult: grpc.handleUnaryCall<_clusteros_v1_GetRunResultRequest__Output, _clusteros_v1_GetRunResultResponse>;
  
  GetSupportFiles: grpc.handleUnaryCall<_clusteros_v1_GetSupportFilesRequest__Output, _clusteros_v1_GetSupportFilesResponse>;
  
  ReadLog: grpc.handleUnaryCall<_clusteros_v1_ReadLogRequest__Output, _clusteros_v1_ReadLogResponse>;
  
  StartRun: grpc.handleUnaryCall<_clusteros_v1_StartRunRequest__Output, _clusteros_v1_StartRunResponse>;
  
}

export interface ConsoleServiceDefinition extends grpc.ServiceDefinition {
  GetRunResult: MethodDefinition<_clusteros_v1_GetRunResultRequest, _clusteros_v1_GetRunResultResponse, _clusteros_v1_GetRunResultRequest__Output, _clusteros_v1_GetRunResultResponse__Output>
  GetSupportFiles: MethodDefinition<_clusteros_v1_GetSupportFilesRequest, _clusteros_v1_GetSupportFilesResponse, _clusteros_v1_GetSupportFilesRequest__Output, _clusteros_v1_GetSupportFilesResponse__Output>
  ReadLog: MethodDefinition<_clusteros_v1_ReadLogRequest, _clusteros_v1_ReadLogResponse, _clusteros_v1_ReadLogRequest__Output, _clusteros_v1_ReadLogResponse__Output>
  StartRun: MethodDefinition<_clusteros_v1_StartRunRequest, _clusteros_v1_StartRunResponse, _clusteros_v1_StartRunRequest__Output, _clusteros_v1_StartRunResponse__Output>
}
