// Original file: proto/clusteros/v1/home.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CheckDiskRequest as _clusteros_v1_CheckDiskRequest, CheckDiskRequest__Output as _clusteros_v1_CheckDiskRequest__Output } from '../../clusteros/v1/CheckDiskRequest.ts';
import type { CheckDiskResponse as _clusteros_v1_CheckDiskResponse, CheckDiskResponse__Output as _clusteros_v1_CheckDiskResponse__Output } from '../../clusteros/v1/CheckDiskResponse.ts';
import type { GetHomeUsageRequest as _clusteros_v1_GetHomeUsageRequest, GetHomeUsageRequest__Output as _clusteros_v1_GetHomeUsageRequest__Output } from '../../clusteros/v1/GetHomeUsageRequest.ts';
import type { GetHomeUsageResponse as _clusteros_v1_GetHomeUsageResponse, GetHomeUsageResponse__Output as _clusteros_v1_GetHomeUsageResponse__Output } from '../../clusteros/v1/GetHomeUsageResponse.ts';
import type { MoveDiskRequest as _clusteros_v1_MoveDiskRequest, MoveDiskRequest__Output as _clusteros_v1_MoveDiskRequest__Output } from '../../clusteros/v1/MoveDiskRequest.ts';
import type { MoveDiskResponse as _clusteros_v1_MoveDiskResponse, MoveDiskResponse__Output as _clusteros_v1_MoveDiskResponse__Output } from '../../clusteros/v1/MoveDiskResponse.ts';

export interface HomeServiceClient extends grpc.Client {
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  
  GetHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  GetHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  GetHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  GetHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  getHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  getHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  getHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  getHomeUsage(argument: _clusteros_v1_GetHomeUsageRequest, callback: grpc.requestCallback<_clusteros_v1_GetHomeUsageResponse__Output>): grpc.ClientUnaryCall;
  
  MoveDisk(argument: _clusteros_v1_MoveDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  MoveDisk(argument: _clusteros_v1_MoveDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  MoveDisk(argument: _clusteros_v1_MoveDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  MoveDisk(argument: _clusteros_v1_MoveDiskRequest, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  moveDisk(argument: _clusteros_v1_MoveDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  moveDisk(argument: _clusteros_v1_MoveDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  moveDisk(argument: _clusteros_v1_MoveDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  moveDisk(argument: _clusteros_v1_MoveDiskRequest, callback: grpc.requestCallback<_clusteros_v1_MoveDiskResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface HomeServiceHandlers extends grpc.UntypedServiceImplementation {
  CheckDisk: grpc.handleUnaryCall<_clusteros_v1_CheckDiskRequest__Output, _clusteros_v1_CheckDiskResponse>;
  
  GetHomeUsage: grpc.handleUnaryCall<_clusteros_v1_GetHomeUsageRequest__Output, _clusteros_v1_GetHomeUsageResponse>;
  
  MoveDisk: grpc.handleUnaryCall<_clusteros_v1_MoveDiskRequest__Output, _clusteros_v1_MoveDiskResponse>;
  
}

export interface HomeServiceDefinition extends grpc.ServiceDefinition {
  CheckDisk: MethodDefinition<_clusteros_v1_CheckDiskRequest, _clusteros_v1_CheckDiskResponse, _clusteros_v1_CheckDiskRequest__Output, _clusteros_v1_CheckDiskResponse__Output>
  GetHomeUsage: MethodDefinition<_clusteros_v1_GetHomeUsageRequest, _clusteros_v1_GetHomeUsageResponse, _clusteros_v1_GetHomeUsageRequest__Output, _clusteros_v1_GetHomeUsageResponse__Output>
  MoveDisk: MethodDefinition<_clusteros_v1_MoveDiskRequest, _clusteros_v1_MoveDiskResponse, _clusteros_v1_MoveDiskRequest__Output, _clusteros_v1_MoveDiskResponse__Output>
}
