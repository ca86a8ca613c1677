// Original file: proto/clusteros/v1/home.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CheckDiskRequest as _clusteros_v1_CheckDiskRequest, CheckDiskRequest__Output as _clusteros_v1_CheckDiskRequest__Output } from '../../clusteros/v1/CheckDiskRequest.ts';
import type { CheckDiskResponse as _clusteros_v1_CheckDiskResponse, CheckDiskResponse__Output as _clusteros_v1_CheckDiskResponse__Output } from '../../clusteros/v1/CheckDiskResponse.ts';
import type { CompareCopiesRequest as _clusteros_v1_CompareCopiesRequest, CompareCopiesRequest__Output as _clusteros_v1_CompareCopiesRequest__Output } from '../../clusteros/v1/CompareCopiesRequest.ts';
import type { CompareCopiesResponse as _clusteros_v1_CompareCopiesResponse, CompareCopiesResponse__Output as _clusteros_v1_CompareCopiesResponse__Output } from '../../clusteros/v1/CompareCopiesResponse.ts';
import type { GetHomeUsageRequest as _clusteros_v1_GetHomeUsageRequest, GetHomeUsageRequest__Output as _clusteros_v1_GetHomeUsageRequest__Output } from '../../clusteros/v1/GetHomeUsageRequest.ts';
import type { GetHomeUsageResponse as _clusteros_v1_GetHomeUsageResponse, GetHomeUsageResponse__Output as _clusteros_v1_GetHomeUsageResponse__Output } from '../../clusteros/v1/GetHomeUsageResponse.ts';
import type { MoveDiskRequest as _clusteros_v1_MoveDiskRequest, MoveDiskRequest__Output as _clusteros_v1_MoveDiskRequest__Output } from '../../clusteros/v1/MoveDiskRequest.ts';
import type { MoveDiskResponse as _clusteros_v1_MoveDiskResponse, MoveDiskResponse__Output as _clusteros_v1_MoveDiskResponse__Output } from '../../clusteros/v1/MoveDiskResponse.ts';
import type { PlanRepairRequest as _clusteros_v1_PlanRepairRequest, PlanRepairRequest__Output as _clusteros_v1_PlanRepairRequest__Output } from '../../clusteros/v1/PlanRepairRequest.ts';
import type { PlanRepairResponse as _clusteros_v1_PlanRepairResponse, PlanRepairResponse__Output as _clusteros_v1_PlanRepairResponse__Output } from '../../clusteros/v1/PlanRepairResponse.ts';
import type { RepairVolumeRequest as _clusteros_v1_RepairVolumeRequest, RepairVolumeRequest__Output as _clusteros_v1_RepairVolumeRequest__Output } from '../../clusteros/v1/RepairVolumeRequest.ts';
import type { RepairVolumeResponse as _clusteros_v1_RepairVolumeResponse, RepairVolumeResponse__Output as _clusteros_v1_RepairVolumeResponse__Output } from '../../clusteros/v1/RepairVolumeResponse.ts';
import type { UseCopyRequest as _clusteros_v1_UseCopyRequest, UseCopyRequest__Output as _clusteros_v1_UseCopyRequest__Output } from '../../clusteros/v1/UseCopyRequest.ts';
import type { UseCopyResponse as _clusteros_v1_UseCopyResponse, UseCopyResponse__Output as _clusteros_v1_UseCopyResponse__Output } from '../../clusteros/v1/UseCopyResponse.ts';

export interface HomeServiceClient extends grpc.Client {
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  CheckDisk(argument: _clusteros_v1_CheckDiskRequest, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  checkDisk(argument: _clusteros_v1_CheckDiskRequest, callback: grpc.requestCallback<_clusteros_v1_CheckDiskResponse__Output>): grpc.ClientUnaryCall;
  
  CompareCopies(argument: _clusteros_v1_CompareCopiesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  CompareCopies(argument: _clusteros_v1_CompareCopiesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  CompareCopies(argument: _clusteros_v1_CompareCopiesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  CompareCopies(argument: _clusteros_v1_CompareCopiesRequest, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  compareCopies(argument: _clusteros_v1_CompareCopiesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  compareCopies(argument: _clusteros_v1_CompareCopiesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  compareCopies(argument: _clusteros_v1_CompareCopiesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  compareCopies(argument: _clusteros_v1_CompareCopiesRequest, callback: grpc.requestCallback<_clusteros_v1_CompareCopiesResponse__Output>): grpc.ClientUnaryCall;
  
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
  
  PlanRepair(argument: _clusteros_v1_PlanRepairRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  PlanRepair(argument: _clusteros_v1_PlanRepairRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  PlanRepair(argument: _clusteros_v1_PlanRepairRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  PlanRepair(argument: _clusteros_v1_PlanRepairRequest, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  planRepair(argument: _clusteros_v1_PlanRepairRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  planRepair(argument: _clusteros_v1_PlanRepairRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  planRepair(argument: _clusteros_v1_PlanRepairRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  planRepair(argument: _clusteros_v1_PlanRepairRequest, callback: grpc.requestCallback<_clusteros_v1_PlanRepairResponse__Output>): grpc.ClientUnaryCall;
  
  RepairVolume(argument: _clusteros_v1_RepairVolumeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  RepairVolume(argument: _clusteros_v1_RepairVolumeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  RepairVolume(argument: _clusteros_v1_RepairVolumeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  RepairVolume(argument: _clusteros_v1_RepairVolumeRequest, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  repairVolume(argument: _clusteros_v1_RepairVolumeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  repairVolume(argument: _clusteros_v1_RepairVolumeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  repairVolume(argument: _clusteros_v1_RepairVolumeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  repairVolume(argument: _clusteros_v1_RepairVolumeRequest, callback: grpc.requestCallback<_clusteros_v1_RepairVolumeResponse__Output>): grpc.ClientUnaryCall;
  
  UseCopy(argument: _clusteros_v1_UseCopyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  UseCopy(argument: _clusteros_v1_UseCopyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  UseCopy(argument: _clusteros_v1_UseCopyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  UseCopy(argument: _clusteros_v1_UseCopyRequest, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  useCopy(argument: _clusteros_v1_UseCopyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  useCopy(argument: _clusteros_v1_UseCopyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  useCopy(argument: _clusteros_v1_UseCopyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  useCopy(argument: _clusteros_v1_UseCopyRequest, callback: grpc.requestCallback<_clusteros_v1_UseCopyResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface HomeServiceHandlers extends grpc.UntypedServiceImplementation {
  CheckDisk: grpc.handleUnaryCall<_clusteros_v1_CheckDiskRequest__Output, _clusteros_v1_CheckDiskResponse>;
  
  CompareCopies: grpc.handleUnaryCall<_clusteros_v1_CompareCopiesRequest__Output, _clusteros_v1_CompareCopiesResponse>;
  
  GetHomeUsage: grpc.handleUnaryCall<_clusteros_v1_GetHomeUsageRequest__Output, _clusteros_v1_GetHomeUsageResponse>;
  
  MoveDisk: grpc.handleUnaryCall<_clusteros_v1_MoveDiskRequest__Output, _clusteros_v1_MoveDiskResponse>;
  
  PlanRepair: grpc.handleUnaryCall<_clusteros_v1_PlanRepairRequest__Output, _clusteros_v1_PlanRepairResponse>;
  
  RepairVolume: grpc.handleUnaryCall<_clusteros_v1_RepairVolumeRequest__Output, _clusteros_v1_RepairVolumeResponse>;
  
  UseCopy: grpc.handleUnaryCall<_clusteros_v1_UseCopyRequest__Output, _clusteros_v1_UseCopyResponse>;
  
}

export interface HomeServiceDefinition extends grpc.ServiceDefinition {
  CheckDisk: MethodDefinition<_clusteros_v1_CheckDiskRequest, _clusteros_v1_CheckDiskResponse, _clusteros_v1_CheckDiskRequest__Output, _clusteros_v1_CheckDiskResponse__Output>
  CompareCopies: MethodDefinition<_clusteros_v1_CompareCopiesRequest, _clusteros_v1_CompareCopiesResponse, _clusteros_v1_CompareCopiesRequest__Output, _clusteros_v1_CompareCopiesResponse__Output>
  GetHomeUsage: MethodDefinition<_clusteros_v1_GetHomeUsageRequest, _clusteros_v1_GetHomeUsageResponse, _clusteros_v1_GetHomeUsageRequest__Output, _clusteros_v1_GetHomeUsageResponse__Output>
  MoveDisk: MethodDefinition<_clusteros_v1_MoveDiskRequest, _clusteros_v1_MoveDiskResponse, _clusteros_v1_MoveDiskRequest__Output, _clusteros_v1_MoveDiskResponse__Output>
  PlanRepair: MethodDefinition<_clusteros_v1_PlanRepairRequest, _clusteros_v1_PlanRepairResponse, _clusteros_v1_PlanRepairRequest__Output, _clusteros_v1_PlanRepairResponse__Output>
  RepairVolume: MethodDefinition<_clusteros_v1_RepairVolumeRequest, _clusteros_v1_RepairVolumeResponse, _clusteros_v1_RepairVolumeRequest__Output, _clusteros_v1_RepairVolumeResponse__Output>
  UseCopy: MethodDefinition<_clusteros_v1_UseCopyRequest, _clusteros_v1_UseCopyResponse, _clusteros_v1_UseCopyRequest__Output, _clusteros_v1_UseCopyResponse__Output>
}
