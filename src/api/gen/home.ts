import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Accusation as _clusteros_v1_Accusation, Accusation__Output as _clusteros_v1_Accusation__Output } from './clusteros/v1/Accusation.ts';
import type { CheckDiskRequest as _clusteros_v1_CheckDiskRequest, CheckDiskRequest__Output as _clusteros_v1_CheckDiskRequest__Output } from './clusteros/v1/CheckDiskRequest.ts';
import type { CheckDiskResponse as _clusteros_v1_CheckDiskResponse, CheckDiskResponse__Output as _clusteros_v1_CheckDiskResponse__Output } from './clusteros/v1/CheckDiskResponse.ts';
import type { CompareCopiesRequest as _clusteros_v1_CompareCopiesRequest, CompareCopiesRequest__Output as _clusteros_v1_CompareCopiesRequest__Output } from './clusteros/v1/CompareCopiesRequest.ts';
import type { CompareCopiesResponse as _clusteros_v1_CompareCopiesResponse, CompareCopiesResponse__Output as _clusteros_v1_CompareCopiesResponse__Output } from './clusteros/v1/CompareCopiesResponse.ts';
import type { DataFolder as _clusteros_v1_DataFolder, DataFolder__Output as _clusteros_v1_DataFolder__Output } from './clusteros/v1/DataFolder.ts';
import type { Disk as _clusteros_v1_Disk, Disk__Output as _clusteros_v1_Disk__Output } from './clusteros/v1/Disk.ts';
import type { GetHomeUsageRequest as _clusteros_v1_GetHomeUsageRequest, GetHomeUsageRequest__Output as _clusteros_v1_GetHomeUsageRequest__Output } from './clusteros/v1/GetHomeUsageRequest.ts';
import type { GetHomeUsageResponse as _clusteros_v1_GetHomeUsageResponse, GetHomeUsageResponse__Output as _clusteros_v1_GetHomeUsageResponse__Output } from './clusteros/v1/GetHomeUsageResponse.ts';
import type { Gpu as _clusteros_v1_Gpu, Gpu__Output as _clusteros_v1_Gpu__Output } from './clusteros/v1/Gpu.ts';
import type { HomeFolder as _clusteros_v1_HomeFolder, HomeFolder__Output as _clusteros_v1_HomeFolder__Output } from './clusteros/v1/HomeFolder.ts';
import type { HomeServiceClient as _clusteros_v1_HomeServiceClient, HomeServiceDefinition as _clusteros_v1_HomeServiceDefinition } from './clusteros/v1/HomeService.ts';
import type { Link as _clusteros_v1_Link, Link__Output as _clusteros_v1_Link__Output } from './clusteros/v1/Link.ts';
import type { MemberRecord as _clusteros_v1_MemberRecord, MemberRecord__Output as _clusteros_v1_MemberRecord__Output } from './clusteros/v1/MemberRecord.ts';
import type { MoveDiskRequest as _clusteros_v1_MoveDiskRequest, MoveDiskRequest__Output as _clusteros_v1_MoveDiskRequest__Output } from './clusteros/v1/MoveDiskRequest.ts';
import type { MoveDiskResponse as _clusteros_v1_MoveDiskResponse, MoveDiskResponse__Output as _clusteros_v1_MoveDiskResponse__Output } from './clusteros/v1/MoveDiskResponse.ts';
import type { PlanRepairRequest as _clusteros_v1_PlanRepairRequest, PlanRepairRequest__Output as _clusteros_v1_PlanRepairRequest__Output } from './clusteros/v1/PlanRepairRequest.ts';
import type { PlanRepairResponse as _clusteros_v1_PlanRepairResponse, PlanRepairResponse__Output as _clusteros_v1_PlanRepairResponse__Output } from './clusteros/v1/PlanRepairResponse.ts';
import type { RepairVolumeRequest as _clusteros_v1_RepairVolumeRequest, RepairVolumeRequest__Output as _clusteros_v1_RepairVolumeRequest__Output } from './clusteros/v1/RepairVolumeRequest.ts';
import type { RepairVolumeResponse as _clusteros_v1_RepairVolumeResponse, RepairVolumeResponse__Output as _clusteros_v1_RepairVolumeResponse__Output } from './clusteros/v1/RepairVolumeResponse.ts';
import type { ServiceReport as _clusteros_v1_ServiceReport, ServiceReport__Output as _clusteros_v1_ServiceReport__Output } from './clusteros/v1/ServiceReport.ts';
import type { UseCopyRequest as _clusteros_v1_UseCopyRequest, UseCopyRequest__Output as _clusteros_v1_UseCopyRequest__Output } from './clusteros/v1/UseCopyRequest.ts';
import type { UseCopyResponse as _clusteros_v1_UseCopyResponse, UseCopyResponse__Output as _clusteros_v1_UseCopyResponse__Output } from './clusteros/v1/UseCopyResponse.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      Accusation: MessageTypeDefinition<_clusteros_v1_Accusation, _clusteros_v1_Accusation__Output>
      CheckDiskRequest: MessageTypeDefinition<_clusteros_v1_CheckDiskRequest, _clusteros_v1_CheckDiskRequest__Output>
      CheckDiskResponse: MessageTypeDefinition<_clusteros_v1_CheckDiskResponse, _clusteros_v1_CheckDiskResponse__Output>
      CompareCopiesRequest: MessageTypeDefinition<_clusteros_v1_CompareCopiesRequest, _clusteros_v1_CompareCopiesRequest__Output>
      CompareCopiesResponse: MessageTypeDefinition<_clusteros_v1_CompareCopiesResponse, _clusteros_v1_CompareCopiesResponse__Output>
      DataFolder: MessageTypeDefinition<_clusteros_v1_DataFolder, _clusteros_v1_DataFolder__Output>
      Disk: MessageTypeDefinition<_clusteros_v1_Disk, _clusteros_v1_Disk__Output>
      DiskKind: EnumTypeDefinition
      GetHomeUsageRequest: MessageTypeDefinition<_clusteros_v1_GetHomeUsageRequest, _clusteros_v1_GetHomeUsageRequest__Output>
      GetHomeUsageResponse: MessageTypeDefinition<_clusteros_v1_GetHomeUsageResponse, _clusteros_v1_GetHomeUsageResponse__Output>
      Gpu: MessageTypeDefinition<_clusteros_v1_Gpu, _clusteros_v1_Gpu__Output>
      GpuHealth: EnumTypeDefinition
      HomeFolder: MessageTypeDefinition<_clusteros_v1_HomeFolder, _clusteros_v1_HomeFolder__Output>
      HomeService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_HomeServiceClient> & { service: _clusteros_v1_HomeServiceDefinition }
      Link: MessageTypeDefinition<_clusteros_v1_Link, _clusteros_v1_Link__Output>
      LinkState: EnumTypeDefinition
      MemberRecord: MessageTypeDefinition<_clusteros_v1_MemberRecord, _clusteros_v1_MemberRecord__Output>
      MoveDiskRequest: MessageTypeDefinition<_clusteros_v1_MoveDiskRequest, _clusteros_v1_MoveDiskRequest__Output>
      MoveDiskResponse: MessageTypeDefinition<_clusteros_v1_MoveDiskResponse, _clusteros_v1_MoveDiskResponse__Output>
      PlanRepairRequest: MessageTypeDefinition<_clusteros_v1_PlanRepairRequest, _clusteros_v1_PlanRepairRequest__Output>
      PlanRepairResponse: MessageTypeDefinition<_clusteros_v1_PlanRepairResponse, _clusteros_v1_PlanRepairResponse__Output>
      RepairVolumeRequest: MessageTypeDefinition<_clusteros_v1_RepairVolumeRequest, _clusteros_v1_RepairVolumeRequest__Output>
      RepairVolumeResponse: MessageTypeDefinition<_clusteros_v1_RepairVolumeResponse, _clusteros_v1_RepairVolumeResponse__Output>
      ReportState: EnumTypeDefinition
      ServiceReport: MessageTypeDefinition<_clusteros_v1_ServiceReport, _clusteros_v1_ServiceReport__Output>
      UseCopyRequest: MessageTypeDefinition<_clusteros_v1_UseCopyRequest, _clusteros_v1_UseCopyRequest__Output>
      UseCopyResponse: MessageTypeDefinition<_clusteros_v1_UseCopyResponse, _clusteros_v1_UseCopyResponse__Output>
    }
  }
}

