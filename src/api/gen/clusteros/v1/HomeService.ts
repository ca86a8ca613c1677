// Original file: proto/clusteros/v1/home.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CheckDiskRequest as _clusteros_v1_CheckDiskRequest, CheckDiskRequest__Output as _clusteros_v1_CheckDiskRequest__Output } from '../../clusteros/v1/CheckDiskRequest.ts';
import type { CheckDiskResponse as _clusteros_v1_CheckDiskResponse, CheckDiskResponse__Output as _clusteros_v1_CheckDiskResponse__Output } from '../../clusteros/v1/CheckDiskResponse.ts';
import type { GetDiskMoveRequest as _clusteros_v1_GetDiskMoveRequest, GetDiskMoveRequest__Output as _clusteros_v1_GetDiskMoveRequest__Output } from '../../clusteros/v1/GetDiskMoveRequest.ts';
import type { GetHomeUsageRequest as _clusteros_v1_GetHomeUsageRequest, GetHomeUsageRequest__Output as _clusteros_v1_GetHomeUsageRequest__Output } from '../../clusteros/v1/GetHomeUsageRequest.ts';
import type { GetHomeUsageResponse as _clusteros_v1_GetHomeUsageResponse, GetHomeUsageResponse__Output as _clusteros_v1_GetHomeUsageResponse__Output } from '../../clusteros/v1/GetHomeUsageResponse.ts';
import type { MoveDiskRequest as _clusteros_v1_MoveDiskRequest, MoveDiskRequest__Output as _clusteros_v1_MoveDiskRequest__Output } from '../../clusteros/v1/MoveDiskRequest.ts';
import type { MoveDiskResponse as _clusteros_v1_MoveDiskResponse, MoveDiskResponse__Output as _clusteros_v1_MoveDiskResponse__Output } from '../../clusteros/v1/MoveDiskResponse.ts';
import type { RelocateHomeRequest as _clusteros_v1_RelocateHomeRequest, RelocateHomeRequest__Output as _clusteros_v1_RelocateHomeRequest__Output } from '../../clusteros/v1/RelocateHomeRequest.ts';
import type { RelocateHomeResponse as _clusteros_v1_RelocateHomeResponse, RelocateHomeResponse__Output as _clusteros_v1_RelocateHomeResponse__Output } from '../../clusteros/v1/RelocateHomeResponse.ts';
import type { RepairHomeRequest as _clusteros_v1_RepairHomeRequest, RepairHomeRequest__Output as _clusteros_v1_RepairHomeRequest__Output } from '../../clusteros/v1/RepairHomeRequest.ts';
import type { RepairHomeResponse as _clusteros_v1_RepairHomeResponse, RepairHomeResponse__Output as _clusteros_v1_RepairHomeResponse__Output } from '../../clusteros/v1/RepairHomeResponse.ts';
import type { Task as _clusteros_v1_Task, Task__Output as _clusteros_v1_Task__Output } from '../../clusteros/v1/Task.ts';

export interface HomeServiceClient extends grpc.Client {
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  
  GetDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  GetDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  GetDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  GetDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getDiskMove(argument: _clusteros_v1_GetDiskMoveRequest, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  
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
  
  RelocateHome(argument: _clusteros_v1_RelocateHomeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  RelocateHome(argument: _clusteros_v1_RelocateHomeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  RelocateHome(argument: _clusteros_v1_RelocateHomeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  RelocateHome(argument: _clusteros_v1_RelocateHomeRequest, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  relocateHome(argument: _clusteros_v1_RelocateHomeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  relocateHome(argument: _clusteros_v1_RelocateHomeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  relocateHome(argument: _clusteros_v1_RelocateHomeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  relocateHome(argument: _clusteros_v1_RelocateHomeRequest, callback: grpc.requestCallback<_clusteros_v1_RelocateHomeResponse__Output>): grpc.ClientUnaryCall;
  
  RepairHome(argument: _clusteros_v1_RepairHomeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  RepairHome(argument: _clusteros_v1_RepairHomeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  RepairHome(argument: _clusteros_v1_RepairHomeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  RepairHome(argument: _clusteros_v1_RepairHomeRequest, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  repairHome(argument: _clusteros_v1_RepairHomeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  repairHome(argument: _clusteros_v1_RepairHomeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  repairHome(argument: _clusteros_v1_RepairHomeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  repairHome(argument: _clusteros_v1_RepairHomeRequest, callback: grpc.requestCallback<_clusteros_v1_RepairHomeResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface HomeServiceHandlers extends grpc.UntypedServiceImplementation {
  CheckDisk: grpc.handleUnaryCall<_clusteros_v1_CheckDiskRequest__Output, _clusteros_v1_CheckDiskResponse>;
  
  GetDiskMove: grpc.handleUnaryCall<_clusteros_v1_GetDiskMoveRequest__Output, _clusteros_v1_Task>;
  
  GetHomeUsage: grpc.handleUnaryCall<_clusteros_v1_GetHomeUsageRequest__Output, _clusteros_v1_GetHomeUsageResponse>;
  
  MoveDisk: grpc.handleUnaryCall<_clusteros_v1_MoveDiskRequest__Output, _clusteros_v1_MoveDiskResponse>;
  
  RelocateHome: grpc.handleUnaryCall<_clusteros_v1_RelocateHomeRequest__Output, _clusteros_v1_RelocateHomeResponse>;
  
  RepairHome: grpc.handleUnaryCall<_clusteros_v1_RepairHomeRequest__Output, _clusteros_v1_RepairHomeResponse>;
  
}

export interface HomeServiceDefinition extends grpc.ServiceDefinition {
  CheckDisk: MethodDefinition<_clusteros_v1_CheckDiskRequest, _clusteros_v1_CheckDiskResponse, _clusteros_v1_CheckDiskRequest__Output, _clusteros_v1_CheckDiskResponse__Output>
  GetDiskMove: MethodDefinition<_clusteros_v1_GetDiskMoveRequest, _clusteros_v1_Task, _clusteros_v1_GetDiskMoveRequest__Output, _clusteros_v1_Task__Output>
  GetHomeUsage: MethodDefinition<_clusteros_v1_GetHomeUsageRequest, _clusteros_v1_GetHomeUsageResponse, _clusteros_v1_GetHomeUsageRequest__Output, _clusteros_v1_GetHomeUsageResponse__Output>
  MoveDisk: MethodDefinition<_clusteros_v1_MoveDiskRequest, _clusteros_v1_MoveDiskResponse, _clusteros_v1_MoveDiskRequest__Output, _clusteros_v1_MoveDiskResponse__Output>
  RelocateHome: MethodDefinition<_clusteros_v1_RelocateHomeRequest, _clusteros_v1_RelocateHomeResponse, _clusteros_v1_RelocateHomeRequest__Output, _clusteros_v1_RelocateHomeResponse__Output>
  RepairHome: MethodDefinition<_clusteros_v1_RepairHomeRequest, _clusteros_v1_RepairHomeResponse, _clusteros_v1_RepairHomeRequest__Output, _clusteros_v1_RepairHomeResponse__Output>
}
