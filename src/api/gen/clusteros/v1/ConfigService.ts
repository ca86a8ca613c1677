// Original file: proto/clusteros/v1/config.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ApplyConfigRequest as _clusteros_v1_ApplyConfigRequest, ApplyConfigRequest__Output as _clusteros_v1_ApplyConfigRequest__Output } from '../../clusteros/v1/ApplyConfigRequest.ts';
import type { ConfigChange as _clusteros_v1_ConfigChange, ConfigChange__Output as _clusteros_v1_ConfigChange__Output } from '../../clusteros/v1/ConfigChange.ts';
import type { GetConfigRequest as _clusteros_v1_GetConfigRequest, GetConfigRequest__Output as _clusteros_v1_GetConfigRequest__Output } from '../../clusteros/v1/GetConfigRequest.ts';
import type { GetConfigResponse as _clusteros_v1_GetConfigResponse, GetConfigResponse__Output as _clusteros_v1_GetConfigResponse__Output } from '../../clusteros/v1/GetConfigResponse.ts';

export interface ConfigServiceClient extends grpc.Client {
  ApplyConfig(argument: _clusteros_v1_ApplyConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  ApplyConfig(argument: _clusteros_v1_ApplyConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  ApplyConfig(argument: _clusteros_v1_ApplyConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  ApplyConfig(argument: _clusteros_v1_ApplyConfigRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  applyConfig(argument: _clusteros_v1_ApplyConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  applyConfig(argument: _clusteros_v1_ApplyConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  applyConfig(argument: _clusteros_v1_ApplyConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  applyConfig(argument: _clusteros_v1_ApplyConfigRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  
  GetConfig(argument: _clusteros_v1_GetConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  GetConfig(argument: _clusteros_v1_GetConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  GetConfig(argument: _clusteros_v1_GetConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  GetConfig(argument: _clusteros_v1_GetConfigRequest, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _clusteros_v1_GetConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _clusteros_v1_GetConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _clusteros_v1_GetConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _clusteros_v1_GetConfigRequest, callback: grpc.requestCallback<_clusteros_v1_GetConfigResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface ConfigServiceHandlers extends grpc.UntypedServiceImplementation {
  ApplyConfig: grpc.handleUnaryCall<_clusteros_v1_ApplyConfigRequest__Output, _clusteros_v1_ConfigChange>;
  
  GetConfig: grpc.handleUnaryCall<_clusteros_v1_GetConfigRequest__Output, _clusteros_v1_GetConfigResponse>;
  
}

export interface ConfigServiceDefinition extends grpc.ServiceDefinition {
  ApplyConfig: MethodDefinition<_clusteros_v1_ApplyConfigRequest, _clusteros_v1_ConfigChange, _clusteros_v1_ApplyConfigRequest__Output, _clusteros_v1_ConfigChange__Output>
  GetConfig: MethodDefinition<_clusteros_v1_GetConfigRequest, _clusteros_v1_GetConfigResponse, _clusteros_v1_GetConfigRequest__Output, _clusteros_v1_GetConfigResponse__Output>
}
