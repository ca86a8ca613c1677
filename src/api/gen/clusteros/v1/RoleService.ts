// Original file: proto/clusteros/v1/service.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ForgetServiceRequest as _clusteros_v1_ForgetServiceRequest, ForgetServiceRequest__Output as _clusteros_v1_ForgetServiceRequest__Output } from '../../clusteros/v1/ForgetServiceRequest.ts';
import type { ForgetServiceResponse as _clusteros_v1_ForgetServiceResponse, ForgetServiceResponse__Output as _clusteros_v1_ForgetServiceResponse__Output } from '../../clusteros/v1/ForgetServiceResponse.ts';
import type { GetServiceRequest as _clusteros_v1_GetServiceRequest, GetServiceRequest__Output as _clusteros_v1_GetServiceRequest__Output } from '../../clusteros/v1/GetServiceRequest.ts';
import type { MoveServiceRequest as _clusteros_v1_MoveServiceRequest, MoveServiceRequest__Output as _clusteros_v1_MoveServiceRequest__Output } from '../../clusteros/v1/MoveServiceRequest.ts';
import type { RecoverServiceRequest as _clusteros_v1_RecoverServiceRequest, RecoverServiceRequest__Output as _clusteros_v1_RecoverServiceRequest__Output } from '../../clusteros/v1/RecoverServiceRequest.ts';
import type { RecoverServiceResponse as _clusteros_v1_RecoverServiceResponse, RecoverServiceResponse__Output as _clusteros_v1_RecoverServiceResponse__Output } from '../../clusteros/v1/RecoverServiceResponse.ts';
import type { ServiceStatus as _clusteros_v1_ServiceStatus, ServiceStatus__Output as _clusteros_v1_ServiceStatus__Output } from '../../clusteros/v1/ServiceStatus.ts';

export interface RoleServiceClient extends grpc.Client {
  ForgetService(argument: _clusteros_v1_ForgetServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  ForgetService(argument: _clusteros_v1_ForgetServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  ForgetService(argument: _clusteros_v1_ForgetServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  ForgetService(argument: _clusteros_v1_ForgetServiceRequest, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  forgetService(argument: _clusteros_v1_ForgetServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  forgetService(argument: _clusteros_v1_ForgetServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  forgetService(argument: _clusteros_v1_ForgetServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  forgetService(argument: _clusteros_v1_ForgetServiceRequest, callback: grpc.requestCallback<_clusteros_v1_ForgetServiceResponse__Output>): grpc.ClientUnaryCall;
  
  GetService(argument: _clusteros_v1_GetServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  GetService(argument: _clusteros_v1_GetServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  GetService(argument: _clusteros_v1_GetServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  GetService(argument: _clusteros_v1_GetServiceRequest, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  getService(argument: _clusteros_v1_GetServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  getService(argument: _clusteros_v1_GetServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  getService(argument: _clusteros_v1_GetServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  getService(argument: _clusteros_v1_GetServiceRequest, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  
  MoveService(argument: _clusteros_v1_MoveServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  MoveService(argument: _clusteros_v1_MoveServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  MoveService(argument: _clusteros_v1_MoveServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  MoveService(argument: _clusteros_v1_MoveServiceRequest, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  moveService(argument: _clusteros_v1_MoveServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  moveService(argument: _clusteros_v1_MoveServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  moveService(argument: _clusteros_v1_MoveServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  moveService(argument: _clusteros_v1_MoveServiceRequest, callback: grpc.requestCallback<_clusteros_v1_ServiceStatus__Output>): grpc.ClientUnaryCall;
  
  RecoverService(argument: _clusteros_v1_RecoverServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  RecoverService(argument: _clusteros_v1_RecoverServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  RecoverService(argument: _clusteros_v1_RecoverServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  RecoverService(argument: _clusteros_v1_RecoverServiceRequest, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  recoverService(argument: _clusteros_v1_RecoverServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  recoverService(argument: _clusteros_v1_RecoverServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  recoverService(argument: _clusteros_v1_RecoverServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  recoverService(argument: _clusteros_v1_RecoverServiceRequest, callback: grpc.requestCallback<_clusteros_v1_RecoverServiceResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface RoleServiceHandlers extends grpc.UntypedServiceImplementation {
  ForgetService: grpc.handleUnaryCall<_clusteros_v1_ForgetServiceRequest__Output, _clusteros_v1_ForgetServiceResponse>;
  
  GetService: grpc.handleUnaryCall<_clusteros_v1_GetServiceRequest__Output, _clusteros_v1_ServiceStatus>;
  
  MoveService: grpc.handleUnaryCall<_clusteros_v1_MoveServiceRequest__Output, _clusteros_v1_ServiceStatus>;
  
  RecoverService: grpc.handleUnaryCall<_clusteros_v1_RecoverServiceRequest__Output, _clusteros_v1_RecoverServiceResponse>;
  
}

export interface RoleServiceDefinition extends grpc.ServiceDefinition {
  ForgetService: MethodDefinition<_clusteros_v1_ForgetServiceRequest, _clusteros_v1_ForgetServiceResponse, _clusteros_v1_ForgetServiceRequest__Output, _clusteros_v1_ForgetServiceResponse__Output>
  GetService: MethodDefinition<_clusteros_v1_GetServiceRequest, _clusteros_v1_ServiceStatus, _clusteros_v1_GetServiceRequest__Output, _clusteros_v1_ServiceStatus__Output>
  MoveService: MethodDefinition<_clusteros_v1_MoveServiceRequest, _clusteros_v1_ServiceStatus, _clusteros_v1_MoveServiceRequest__Output, _clusteros_v1_ServiceStatus__Output>
  RecoverService: MethodDefinition<_clusteros_v1_RecoverServiceRequest, _clusteros_v1_RecoverServiceResponse, _clusteros_v1_RecoverServiceRequest__Output, _clusteros_v1_RecoverServiceResponse__Output>
}
