import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AcceptGpusRequest as _clusteros_v1_AcceptGpusRequest, AcceptGpusRequest__Output as _clusteros_v1_AcceptGpusRequest__Output } from './clusteros/v1/AcceptGpusRequest.ts';
import type { AcceptGpusResponse as _clusteros_v1_AcceptGpusResponse, AcceptGpusResponse__Output as _clusteros_v1_AcceptGpusResponse__Output } from './clusteros/v1/AcceptGpusResponse.ts';
import type { Accusation as _clusteros_v1_Accusation, Accusation__Output as _clusteros_v1_Accusation__Output } from './clusteros/v1/Accusation.ts';
import type { DataFolder as _clusteros_v1_DataFolder, DataFolder__Output as _clusteros_v1_DataFolder__Output } from './clusteros/v1/DataFolder.ts';
import type { Disk as _clusteros_v1_Disk, Disk__Output as _clusteros_v1_Disk__Output } from './clusteros/v1/Disk.ts';
import type { DrainMemberRequest as _clusteros_v1_DrainMemberRequest, DrainMemberRequest__Output as _clusteros_v1_DrainMemberRequest__Output } from './clusteros/v1/DrainMemberRequest.ts';
import type { Facts as _clusteros_v1_Facts, Facts__Output as _clusteros_v1_Facts__Output } from './clusteros/v1/Facts.ts';
import type { ForgetServiceRequest as _clusteros_v1_ForgetServiceRequest, ForgetServiceRequest__Output as _clusteros_v1_ForgetServiceRequest__Output } from './clusteros/v1/ForgetServiceRequest.ts';
import type { ForgetServiceResponse as _clusteros_v1_ForgetServiceResponse, ForgetServiceResponse__Output as _clusteros_v1_ForgetServiceResponse__Output } from './clusteros/v1/ForgetServiceResponse.ts';
import type { GetMemberRequest as _clusteros_v1_GetMemberRequest, GetMemberRequest__Output as _clusteros_v1_GetMemberRequest__Output } from './clusteros/v1/GetMemberRequest.ts';
import type { GetMemberResponse as _clusteros_v1_GetMemberResponse, GetMemberResponse__Output as _clusteros_v1_GetMemberResponse__Output } from './clusteros/v1/GetMemberResponse.ts';
import type { GetServiceRequest as _clusteros_v1_GetServiceRequest, GetServiceRequest__Output as _clusteros_v1_GetServiceRequest__Output } from './clusteros/v1/GetServiceRequest.ts';
import type { Gpu as _clusteros_v1_Gpu, Gpu__Output as _clusteros_v1_Gpu__Output } from './clusteros/v1/Gpu.ts';
import type { GpuModel as _clusteros_v1_GpuModel, GpuModel__Output as _clusteros_v1_GpuModel__Output } from './clusteros/v1/GpuModel.ts';
import type { LeaveClusterRequest as _clusteros_v1_LeaveClusterRequest, LeaveClusterRequest__Output as _clusteros_v1_LeaveClusterRequest__Output } from './clusteros/v1/LeaveClusterRequest.ts';
import type { LeaveClusterResponse as _clusteros_v1_LeaveClusterResponse, LeaveClusterResponse__Output as _clusteros_v1_LeaveClusterResponse__Output } from './clusteros/v1/LeaveClusterResponse.ts';
import type { Link as _clusteros_v1_Link, Link__Output as _clusteros_v1_Link__Output } from './clusteros/v1/Link.ts';
import type { LinkPair as _clusteros_v1_LinkPair, LinkPair__Output as _clusteros_v1_LinkPair__Output } from './clusteros/v1/LinkPair.ts';
import type { ListMembersRequest as _clusteros_v1_ListMembersRequest, ListMembersRequest__Output as _clusteros_v1_ListMembersRequest__Output } from './clusteros/v1/ListMembersRequest.ts';
import type { Member as _clusteros_v1_Member, Member__Output as _clusteros_v1_Member__Output } from './clusteros/v1/Member.ts';
import type { MemberList as _clusteros_v1_MemberList, MemberList__Output as _clusteros_v1_MemberList__Output } from './clusteros/v1/MemberList.ts';
import type { MemberName as _clusteros_v1_MemberName, MemberName__Output as _clusteros_v1_MemberName__Output } from './clusteros/v1/MemberName.ts';
import type { MemberRecord as _clusteros_v1_MemberRecord, MemberRecord__Output as _clusteros_v1_MemberRecord__Output } from './clusteros/v1/MemberRecord.ts';
import type { MemberServiceClient as _clusteros_v1_MemberServiceClient, MemberServiceDefinition as _clusteros_v1_MemberServiceDefinition } from './clusteros/v1/MemberService.ts';
import type { MoveServiceRequest as _clusteros_v1_MoveServiceRequest, MoveServiceRequest__Output as _clusteros_v1_MoveServiceRequest__Output } from './clusteros/v1/MoveServiceRequest.ts';
import type { NewerSource as _clusteros_v1_NewerSource, NewerSource__Output as _clusteros_v1_NewerSource__Output } from './clusteros/v1/NewerSource.ts';
import type { RebootMemberRequest as _clusteros_v1_RebootMemberRequest, RebootMemberRequest__Output as _clusteros_v1_RebootMemberRequest__Output } from './clusteros/v1/RebootMemberRequest.ts';
import type { RebootMemberResponse as _clusteros_v1_RebootMemberResponse, RebootMemberResponse__Output as _clusteros_v1_RebootMemberResponse__Output } from './clusteros/v1/RebootMemberResponse.ts';
import type { RecoverServiceRequest as _clusteros_v1_RecoverServiceRequest, RecoverServiceRequest__Output as _clusteros_v1_RecoverServiceRequest__Output } from './clusteros/v1/RecoverServiceRequest.ts';
import type { RecoverServiceResponse as _clusteros_v1_RecoverServiceResponse, RecoverServiceResponse__Output as _clusteros_v1_RecoverServiceResponse__Output } from './clusteros/v1/RecoverServiceResponse.ts';
import type { RemoveMemberRequest as _clusteros_v1_RemoveMemberRequest, RemoveMemberRequest__Output as _clusteros_v1_RemoveMemberRequest__Output } from './clusteros/v1/RemoveMemberRequest.ts';
import type { RemoveMemberResponse as _clusteros_v1_RemoveMemberResponse, RemoveMemberResponse__Output as _clusteros_v1_RemoveMemberResponse__Output } from './clusteros/v1/RemoveMemberResponse.ts';
import type { RenameMemberRequest as _clusteros_v1_RenameMemberRequest, RenameMemberRequest__Output as _clusteros_v1_RenameMemberRequest__Output } from './clusteros/v1/RenameMemberRequest.ts';
import type { RenameMemberResponse as _clusteros_v1_RenameMemberResponse, RenameMemberResponse__Output as _clusteros_v1_RenameMemberResponse__Output } from './clusteros/v1/RenameMemberResponse.ts';
import type { ResumeMemberRequest as _clusteros_v1_ResumeMemberRequest, ResumeMemberRequest__Output as _clusteros_v1_ResumeMemberRequest__Output } from './clusteros/v1/ResumeMemberRequest.ts';
import type { RoleServiceClient as _clusteros_v1_RoleServiceClient, RoleServiceDefinition as _clusteros_v1_RoleServiceDefinition } from './clusteros/v1/RoleService.ts';
import type { ServicePart as _clusteros_v1_ServicePart, ServicePart__Output as _clusteros_v1_ServicePart__Output } from './clusteros/v1/ServicePart.ts';
import type { ServiceReport as _clusteros_v1_ServiceReport, ServiceReport__Output as _clusteros_v1_ServiceReport__Output } from './clusteros/v1/ServiceReport.ts';
import type { ServiceStatus as _clusteros_v1_ServiceStatus, ServiceStatus__Output as _clusteros_v1_ServiceStatus__Output } from './clusteros/v1/ServiceStatus.ts';
import type { SupportEnd as _clusteros_v1_SupportEnd, SupportEnd__Output as _clusteros_v1_SupportEnd__Output } from './clusteros/v1/SupportEnd.ts';
import type { TagMemberRequest as _clusteros_v1_TagMemberRequest, TagMemberRequest__Output as _clusteros_v1_TagMemberRequest__Output } from './clusteros/v1/TagMemberRequest.ts';
import type { TagMemberResponse as _clusteros_v1_TagMemberResponse, TagMemberResponse__Output as _clusteros_v1_TagMemberResponse__Output } from './clusteros/v1/TagMemberResponse.ts';
import type { WatchMembersRequest as _clusteros_v1_WatchMembersRequest, WatchMembersRequest__Output as _clusteros_v1_WatchMembersRequest__Output } from './clusteros/v1/WatchMembersRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      AcceptGpusRequest: MessageTypeDefinition<_clusteros_v1_AcceptGpusRequest, _clusteros_v1_AcceptGpusRequest__Output>
      AcceptGpusResponse: MessageTypeDefinition<_clusteros_v1_AcceptGpusResponse, _clusteros_v1_AcceptGpusResponse__Output>
      Accusation: MessageTypeDefinition<_clusteros_v1_Accusation, _clusteros_v1_Accusation__Output>
      CopyState: EnumTypeDefinition
      DataFolder: MessageTypeDefinition<_clusteros_v1_DataFolder, _clusteros_v1_DataFolder__Output>
      Disk: MessageTypeDefinition<_clusteros_v1_Disk, _clusteros_v1_Disk__Output>
      DiskKind: EnumTypeDefinition
      DrainMemberRequest: MessageTypeDefinition<_clusteros_v1_DrainMemberRequest, _clusteros_v1_DrainMemberRequest__Output>
      DrainPhase: EnumTypeDefinition
      Facts: MessageTypeDefinition<_clusteros_v1_Facts, _clusteros_v1_Facts__Output>
      ForgetServiceRequest: MessageTypeDefinition<_clusteros_v1_ForgetServiceRequest, _clusteros_v1_ForgetServiceRequest__Output>
      ForgetServiceResponse: MessageTypeDefinition<_clusteros_v1_ForgetServiceResponse, _clusteros_v1_ForgetServiceResponse__Output>
      GetMemberRequest: MessageTypeDefinition<_clusteros_v1_GetMemberRequest, _clusteros_v1_GetMemberRequest__Output>
      GetMemberResponse: MessageTypeDefinition<_clusteros_v1_GetMemberResponse, _clusteros_v1_GetMemberResponse__Output>
      GetServiceRequest: MessageTypeDefinition<_clusteros_v1_GetServiceRequest, _clusteros_v1_GetServiceRequest__Output>
      Gpu: MessageTypeDefinition<_clusteros_v1_Gpu, _clusteros_v1_Gpu__Output>
      GpuHealth: EnumTypeDefinition
      GpuModel: MessageTypeDefinition<_clusteros_v1_GpuModel, _clusteros_v1_GpuModel__Output>
      LeaveClusterRequest: MessageTypeDefinition<_clusteros_v1_LeaveClusterRequest, _clusteros_v1_LeaveClusterRequest__Output>
      LeaveClusterResponse: MessageTypeDefinition<_clusteros_v1_LeaveClusterResponse, _clusteros_v1_LeaveClusterResponse__Output>
      Link: MessageTypeDefinition<_clusteros_v1_Link, _clusteros_v1_Link__Output>
      LinkPair: MessageTypeDefinition<_clusteros_v1_LinkPair, _clusteros_v1_LinkPair__Output>
      LinkState: EnumTypeDefinition
      ListMembersRequest: MessageTypeDefinition<_clusteros_v1_ListMembersRequest, _clusteros_v1_ListMembersRequest__Output>
      Member: MessageTypeDefinition<_clusteros_v1_Member, _clusteros_v1_Member__Output>
      MemberList: MessageTypeDefinition<_clusteros_v1_MemberList, _clusteros_v1_MemberList__Output>
      MemberName: MessageTypeDefinition<_clusteros_v1_MemberName, _clusteros_v1_MemberName__Output>
      MemberRecord: MessageTypeDefinition<_clusteros_v1_MemberRecord, _clusteros_v1_MemberRecord__Output>
      MemberService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_MemberServiceClient> & { service: _clusteros_v1_MemberServiceDefinition }
      MemberState: EnumTypeDefinition
      MoveServiceRequest: MessageTypeDefinition<_clusteros_v1_MoveServiceRequest, _clusteros_v1_MoveServiceRequest__Output>
      NewerSource: MessageTypeDefinition<_clusteros_v1_NewerSource, _clusteros_v1_NewerSource__Output>
      RebootMemberRequest: MessageTypeDefinition<_clusteros_v1_RebootMemberRequest, _clusteros_v1_RebootMemberRequest__Output>
      RebootMemberResponse: MessageTypeDefinition<_clusteros_v1_RebootMemberResponse, _clusteros_v1_RebootMemberResponse__Output>
      RecoverServiceRequest: MessageTypeDefinition<_clusteros_v1_RecoverServiceRequest, _clusteros_v1_RecoverServiceRequest__Output>
      RecoverServiceResponse: MessageTypeDefinition<_clusteros_v1_RecoverServiceResponse, _clusteros_v1_RecoverServiceResponse__Output>
      RemoveMemberRequest: MessageTypeDefinition<_clusteros_v1_RemoveMemberRequest, _clusteros_v1_RemoveMemberRequest__Output>
      RemoveMemberResponse: MessageTypeDefinition<_clusteros_v1_RemoveMemberResponse, _clusteros_v1_RemoveMemberResponse__Output>
      RenameMemberRequest: MessageTypeDefinition<_clusteros_v1_RenameMemberRequest, _clusteros_v1_RenameMemberRequest__Output>
      RenameMemberResponse: MessageTypeDefinition<_clusteros_v1_RenameMemberResponse, _clusteros_v1_RenameMemberResponse__Output>
      ReportState: EnumTypeDefinition
      ResumeMemberRequest: MessageTypeDefinition<_clusteros_v1_ResumeMemberRequest, _clusteros_v1_ResumeMemberRequest__Output>
      RoleService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_RoleServiceClient> & { service: _clusteros_v1_RoleServiceDefinition }
      RotateKeys: EnumTypeDefinition
      ServicePart: MessageTypeDefinition<_clusteros_v1_ServicePart, _clusteros_v1_ServicePart__Output>
      ServiceReport: MessageTypeDefinition<_clusteros_v1_ServiceReport, _clusteros_v1_ServiceReport__Output>
      ServiceStatus: MessageTypeDefinition<_clusteros_v1_ServiceStatus, _clusteros_v1_ServiceStatus__Output>
      SupportEnd: MessageTypeDefinition<_clusteros_v1_SupportEnd, _clusteros_v1_SupportEnd__Output>
      TagMemberRequest: MessageTypeDefinition<_clusteros_v1_TagMemberRequest, _clusteros_v1_TagMemberRequest__Output>
      TagMemberResponse: MessageTypeDefinition<_clusteros_v1_TagMemberResponse, _clusteros_v1_TagMemberResponse__Output>
      VotingRole: EnumTypeDefinition
      WatchMembersRequest: MessageTypeDefinition<_clusteros_v1_WatchMembersRequest, _clusteros_v1_WatchMembersRequest__Output>
    }
  }
}

