import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AcceptGpusRequest as _clusteros_v1_AcceptGpusRequest, AcceptGpusRequest__Output as _clusteros_v1_AcceptGpusRequest__Output } from './clusteros/v1/AcceptGpusRequest.ts';
import type { AcceptGpusResponse as _clusteros_v1_AcceptGpusResponse, AcceptGpusResponse__Output as _clusteros_v1_AcceptGpusResponse__Output } from './clusteros/v1/AcceptGpusResponse.ts';
import type { Accusation as _clusteros_v1_Accusation, Accusation__Output as _clusteros_v1_Accusation__Output } from './clusteros/v1/Accusation.ts';
import type { CancelOperationRequest as _clusteros_v1_CancelOperationRequest, CancelOperationRequest__Output as _clusteros_v1_CancelOperationRequest__Output } from './clusteros/v1/CancelOperationRequest.ts';
import type { CancelOperationResponse as _clusteros_v1_CancelOperationResponse, CancelOperationResponse__Output as _clusteros_v1_CancelOperationResponse__Output } from './clusteros/v1/CancelOperationResponse.ts';
import type { ChangeVotingRequest as _clusteros_v1_ChangeVotingRequest, ChangeVotingRequest__Output as _clusteros_v1_ChangeVotingRequest__Output } from './clusteros/v1/ChangeVotingRequest.ts';
import type { Check as _clusteros_v1_Check, Check__Output as _clusteros_v1_Check__Output } from './clusteros/v1/Check.ts';
import type { CheckReportsRequest as _clusteros_v1_CheckReportsRequest, CheckReportsRequest__Output as _clusteros_v1_CheckReportsRequest__Output } from './clusteros/v1/CheckReportsRequest.ts';
import type { CheckReportsResponse as _clusteros_v1_CheckReportsResponse, CheckReportsResponse__Output as _clusteros_v1_CheckReportsResponse__Output } from './clusteros/v1/CheckReportsResponse.ts';
import type { ClusterServiceClient as _clusteros_v1_ClusterServiceClient, ClusterServiceDefinition as _clusteros_v1_ClusterServiceDefinition } from './clusteros/v1/ClusterService.ts';
import type { ClusterStatus as _clusteros_v1_ClusterStatus, ClusterStatus__Output as _clusteros_v1_ClusterStatus__Output } from './clusteros/v1/ClusterStatus.ts';
import type { DataFolder as _clusteros_v1_DataFolder, DataFolder__Output as _clusteros_v1_DataFolder__Output } from './clusteros/v1/DataFolder.ts';
import type { DiagnoseRequest as _clusteros_v1_DiagnoseRequest, DiagnoseRequest__Output as _clusteros_v1_DiagnoseRequest__Output } from './clusteros/v1/DiagnoseRequest.ts';
import type { Disk as _clusteros_v1_Disk, Disk__Output as _clusteros_v1_Disk__Output } from './clusteros/v1/Disk.ts';
import type { DrainMemberRequest as _clusteros_v1_DrainMemberRequest, DrainMemberRequest__Output as _clusteros_v1_DrainMemberRequest__Output } from './clusteros/v1/DrainMemberRequest.ts';
import type { Event as _clusteros_v1_Event, Event__Output as _clusteros_v1_Event__Output } from './clusteros/v1/Event.ts';
import type { Facts as _clusteros_v1_Facts, Facts__Output as _clusteros_v1_Facts__Output } from './clusteros/v1/Facts.ts';
import type { Finding as _clusteros_v1_Finding, Finding__Output as _clusteros_v1_Finding__Output } from './clusteros/v1/Finding.ts';
import type { GetHealthRequest as _clusteros_v1_GetHealthRequest, GetHealthRequest__Output as _clusteros_v1_GetHealthRequest__Output } from './clusteros/v1/GetHealthRequest.ts';
import type { GetLeaderRequest as _clusteros_v1_GetLeaderRequest, GetLeaderRequest__Output as _clusteros_v1_GetLeaderRequest__Output } from './clusteros/v1/GetLeaderRequest.ts';
import type { GetMemberRequest as _clusteros_v1_GetMemberRequest, GetMemberRequest__Output as _clusteros_v1_GetMemberRequest__Output } from './clusteros/v1/GetMemberRequest.ts';
import type { GetMemberResponse as _clusteros_v1_GetMemberResponse, GetMemberResponse__Output as _clusteros_v1_GetMemberResponse__Output } from './clusteros/v1/GetMemberResponse.ts';
import type { GetStatusRequest as _clusteros_v1_GetStatusRequest, GetStatusRequest__Output as _clusteros_v1_GetStatusRequest__Output } from './clusteros/v1/GetStatusRequest.ts';
import type { GetVersionRequest as _clusteros_v1_GetVersionRequest, GetVersionRequest__Output as _clusteros_v1_GetVersionRequest__Output } from './clusteros/v1/GetVersionRequest.ts';
import type { GetVersionResponse as _clusteros_v1_GetVersionResponse, GetVersionResponse__Output as _clusteros_v1_GetVersionResponse__Output } from './clusteros/v1/GetVersionResponse.ts';
import type { GetVotingRequest as _clusteros_v1_GetVotingRequest, GetVotingRequest__Output as _clusteros_v1_GetVotingRequest__Output } from './clusteros/v1/GetVotingRequest.ts';
import type { Gpu as _clusteros_v1_Gpu, Gpu__Output as _clusteros_v1_Gpu__Output } from './clusteros/v1/Gpu.ts';
import type { GpuModel as _clusteros_v1_GpuModel, GpuModel__Output as _clusteros_v1_GpuModel__Output } from './clusteros/v1/GpuModel.ts';
import type { Health as _clusteros_v1_Health, Health__Output as _clusteros_v1_Health__Output } from './clusteros/v1/Health.ts';
import type { HealthServiceClient as _clusteros_v1_HealthServiceClient, HealthServiceDefinition as _clusteros_v1_HealthServiceDefinition } from './clusteros/v1/HealthService.ts';
import type { Leader as _clusteros_v1_Leader, Leader__Output as _clusteros_v1_Leader__Output } from './clusteros/v1/Leader.ts';
import type { LeaveClusterRequest as _clusteros_v1_LeaveClusterRequest, LeaveClusterRequest__Output as _clusteros_v1_LeaveClusterRequest__Output } from './clusteros/v1/LeaveClusterRequest.ts';
import type { LeaveClusterResponse as _clusteros_v1_LeaveClusterResponse, LeaveClusterResponse__Output as _clusteros_v1_LeaveClusterResponse__Output } from './clusteros/v1/LeaveClusterResponse.ts';
import type { Link as _clusteros_v1_Link, Link__Output as _clusteros_v1_Link__Output } from './clusteros/v1/Link.ts';
import type { LinkPair as _clusteros_v1_LinkPair, LinkPair__Output as _clusteros_v1_LinkPair__Output } from './clusteros/v1/LinkPair.ts';
import type { ListMembersRequest as _clusteros_v1_ListMembersRequest, ListMembersRequest__Output as _clusteros_v1_ListMembersRequest__Output } from './clusteros/v1/ListMembersRequest.ts';
import type { ListOperationsRequest as _clusteros_v1_ListOperationsRequest, ListOperationsRequest__Output as _clusteros_v1_ListOperationsRequest__Output } from './clusteros/v1/ListOperationsRequest.ts';
import type { Loss as _clusteros_v1_Loss, Loss__Output as _clusteros_v1_Loss__Output } from './clusteros/v1/Loss.ts';
import type { Member as _clusteros_v1_Member, Member__Output as _clusteros_v1_Member__Output } from './clusteros/v1/Member.ts';
import type { MemberList as _clusteros_v1_MemberList, MemberList__Output as _clusteros_v1_MemberList__Output } from './clusteros/v1/MemberList.ts';
import type { MemberName as _clusteros_v1_MemberName, MemberName__Output as _clusteros_v1_MemberName__Output } from './clusteros/v1/MemberName.ts';
import type { MemberRecord as _clusteros_v1_MemberRecord, MemberRecord__Output as _clusteros_v1_MemberRecord__Output } from './clusteros/v1/MemberRecord.ts';
import type { MemberServiceClient as _clusteros_v1_MemberServiceClient, MemberServiceDefinition as _clusteros_v1_MemberServiceDefinition } from './clusteros/v1/MemberService.ts';
import type { NewerSource as _clusteros_v1_NewerSource, NewerSource__Output as _clusteros_v1_NewerSource__Output } from './clusteros/v1/NewerSource.ts';
import type { Operation as _clusteros_v1_Operation, Operation__Output as _clusteros_v1_Operation__Output } from './clusteros/v1/Operation.ts';
import type { OperationList as _clusteros_v1_OperationList, OperationList__Output as _clusteros_v1_OperationList__Output } from './clusteros/v1/OperationList.ts';
import type { OperationServiceClient as _clusteros_v1_OperationServiceClient, OperationServiceDefinition as _clusteros_v1_OperationServiceDefinition } from './clusteros/v1/OperationService.ts';
import type { OperationStep as _clusteros_v1_OperationStep, OperationStep__Output as _clusteros_v1_OperationStep__Output } from './clusteros/v1/OperationStep.ts';
import type { PackageChange as _clusteros_v1_PackageChange, PackageChange__Output as _clusteros_v1_PackageChange__Output } from './clusteros/v1/PackageChange.ts';
import type { PlanUpgradeRequest as _clusteros_v1_PlanUpgradeRequest, PlanUpgradeRequest__Output as _clusteros_v1_PlanUpgradeRequest__Output } from './clusteros/v1/PlanUpgradeRequest.ts';
import type { Problem as _clusteros_v1_Problem, Problem__Output as _clusteros_v1_Problem__Output } from './clusteros/v1/Problem.ts';
import type { RebootMemberRequest as _clusteros_v1_RebootMemberRequest, RebootMemberRequest__Output as _clusteros_v1_RebootMemberRequest__Output } from './clusteros/v1/RebootMemberRequest.ts';
import type { RebootMemberResponse as _clusteros_v1_RebootMemberResponse, RebootMemberResponse__Output as _clusteros_v1_RebootMemberResponse__Output } from './clusteros/v1/RebootMemberResponse.ts';
import type { RemoveMemberRequest as _clusteros_v1_RemoveMemberRequest, RemoveMemberRequest__Output as _clusteros_v1_RemoveMemberRequest__Output } from './clusteros/v1/RemoveMemberRequest.ts';
import type { RemoveMemberResponse as _clusteros_v1_RemoveMemberResponse, RemoveMemberResponse__Output as _clusteros_v1_RemoveMemberResponse__Output } from './clusteros/v1/RemoveMemberResponse.ts';
import type { RenameMemberRequest as _clusteros_v1_RenameMemberRequest, RenameMemberRequest__Output as _clusteros_v1_RenameMemberRequest__Output } from './clusteros/v1/RenameMemberRequest.ts';
import type { RenameMemberResponse as _clusteros_v1_RenameMemberResponse, RenameMemberResponse__Output as _clusteros_v1_RenameMemberResponse__Output } from './clusteros/v1/RenameMemberResponse.ts';
import type { ResumeMemberRequest as _clusteros_v1_ResumeMemberRequest, ResumeMemberRequest__Output as _clusteros_v1_ResumeMemberRequest__Output } from './clusteros/v1/ResumeMemberRequest.ts';
import type { ServiceReport as _clusteros_v1_ServiceReport, ServiceReport__Output as _clusteros_v1_ServiceReport__Output } from './clusteros/v1/ServiceReport.ts';
import type { StartUpgradeRequest as _clusteros_v1_StartUpgradeRequest, StartUpgradeRequest__Output as _clusteros_v1_StartUpgradeRequest__Output } from './clusteros/v1/StartUpgradeRequest.ts';
import type { SteerUpgradeRequest as _clusteros_v1_SteerUpgradeRequest, SteerUpgradeRequest__Output as _clusteros_v1_SteerUpgradeRequest__Output } from './clusteros/v1/SteerUpgradeRequest.ts';
import type { StreamEventsRequest as _clusteros_v1_StreamEventsRequest, StreamEventsRequest__Output as _clusteros_v1_StreamEventsRequest__Output } from './clusteros/v1/StreamEventsRequest.ts';
import type { SupportEnd as _clusteros_v1_SupportEnd, SupportEnd__Output as _clusteros_v1_SupportEnd__Output } from './clusteros/v1/SupportEnd.ts';
import type { TagMemberRequest as _clusteros_v1_TagMemberRequest, TagMemberRequest__Output as _clusteros_v1_TagMemberRequest__Output } from './clusteros/v1/TagMemberRequest.ts';
import type { TagMemberResponse as _clusteros_v1_TagMemberResponse, TagMemberResponse__Output as _clusteros_v1_TagMemberResponse__Output } from './clusteros/v1/TagMemberResponse.ts';
import type { TestNotificationRequest as _clusteros_v1_TestNotificationRequest, TestNotificationRequest__Output as _clusteros_v1_TestNotificationRequest__Output } from './clusteros/v1/TestNotificationRequest.ts';
import type { TestNotificationResponse as _clusteros_v1_TestNotificationResponse, TestNotificationResponse__Output as _clusteros_v1_TestNotificationResponse__Output } from './clusteros/v1/TestNotificationResponse.ts';
import type { TransferLeaderRequest as _clusteros_v1_TransferLeaderRequest, TransferLeaderRequest__Output as _clusteros_v1_TransferLeaderRequest__Output } from './clusteros/v1/TransferLeaderRequest.ts';
import type { UpgradeMember as _clusteros_v1_UpgradeMember, UpgradeMember__Output as _clusteros_v1_UpgradeMember__Output } from './clusteros/v1/UpgradeMember.ts';
import type { UpgradePlan as _clusteros_v1_UpgradePlan, UpgradePlan__Output as _clusteros_v1_UpgradePlan__Output } from './clusteros/v1/UpgradePlan.ts';
import type { UpgradeServiceClient as _clusteros_v1_UpgradeServiceClient, UpgradeServiceDefinition as _clusteros_v1_UpgradeServiceDefinition } from './clusteros/v1/UpgradeService.ts';
import type { UpgradeStatus as _clusteros_v1_UpgradeStatus, UpgradeStatus__Output as _clusteros_v1_UpgradeStatus__Output } from './clusteros/v1/UpgradeStatus.ts';
import type { Voting as _clusteros_v1_Voting, Voting__Output as _clusteros_v1_Voting__Output } from './clusteros/v1/Voting.ts';
import type { VotingNode as _clusteros_v1_VotingNode, VotingNode__Output as _clusteros_v1_VotingNode__Output } from './clusteros/v1/VotingNode.ts';
import type { WatchMembersRequest as _clusteros_v1_WatchMembersRequest, WatchMembersRequest__Output as _clusteros_v1_WatchMembersRequest__Output } from './clusteros/v1/WatchMembersRequest.ts';
import type { WatchOperationsRequest as _clusteros_v1_WatchOperationsRequest, WatchOperationsRequest__Output as _clusteros_v1_WatchOperationsRequest__Output } from './clusteros/v1/WatchOperationsRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      AcceptGpusRequest: MessageTypeDefinition<_clusteros_v1_AcceptGpusRequest, _clusteros_v1_AcceptGpusRequest__Output>
      AcceptGpusResponse: MessageTypeDefinition<_clusteros_v1_AcceptGpusResponse, _clusteros_v1_AcceptGpusResponse__Output>
      Accusation: MessageTypeDefinition<_clusteros_v1_Accusation, _clusteros_v1_Accusation__Output>
      CancelOperationRequest: MessageTypeDefinition<_clusteros_v1_CancelOperationRequest, _clusteros_v1_CancelOperationRequest__Output>
      CancelOperationResponse: MessageTypeDefinition<_clusteros_v1_CancelOperationResponse, _clusteros_v1_CancelOperationResponse__Output>
      ChangeVotingRequest: MessageTypeDefinition<_clusteros_v1_ChangeVotingRequest, _clusteros_v1_ChangeVotingRequest__Output>
      Check: MessageTypeDefinition<_clusteros_v1_Check, _clusteros_v1_Check__Output>
      CheckReportsRequest: MessageTypeDefinition<_clusteros_v1_CheckReportsRequest, _clusteros_v1_CheckReportsRequest__Output>
      CheckReportsResponse: MessageTypeDefinition<_clusteros_v1_CheckReportsResponse, _clusteros_v1_CheckReportsResponse__Output>
      ClusterService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_ClusterServiceClient> & { service: _clusteros_v1_ClusterServiceDefinition }
      ClusterStatus: MessageTypeDefinition<_clusteros_v1_ClusterStatus, _clusteros_v1_ClusterStatus__Output>
      DataFolder: MessageTypeDefinition<_clusteros_v1_DataFolder, _clusteros_v1_DataFolder__Output>
      DiagnoseRequest: MessageTypeDefinition<_clusteros_v1_DiagnoseRequest, _clusteros_v1_DiagnoseRequest__Output>
      Disk: MessageTypeDefinition<_clusteros_v1_Disk, _clusteros_v1_Disk__Output>
      DiskKind: EnumTypeDefinition
      DrainMemberRequest: MessageTypeDefinition<_clusteros_v1_DrainMemberRequest, _clusteros_v1_DrainMemberRequest__Output>
      DrainPhase: EnumTypeDefinition
      Event: MessageTypeDefinition<_clusteros_v1_Event, _clusteros_v1_Event__Output>
      EventLevel: EnumTypeDefinition
      Facts: MessageTypeDefinition<_clusteros_v1_Facts, _clusteros_v1_Facts__Output>
      Finding: MessageTypeDefinition<_clusteros_v1_Finding, _clusteros_v1_Finding__Output>
      FindingState: EnumTypeDefinition
      GetHealthRequest: MessageTypeDefinition<_clusteros_v1_GetHealthRequest, _clusteros_v1_GetHealthRequest__Output>
      GetLeaderRequest: MessageTypeDefinition<_clusteros_v1_GetLeaderRequest, _clusteros_v1_GetLeaderRequest__Output>
      GetMemberRequest: MessageTypeDefinition<_clusteros_v1_GetMemberRequest, _clusteros_v1_GetMemberRequest__Output>
      GetMemberResponse: MessageTypeDefinition<_clusteros_v1_GetMemberResponse, _clusteros_v1_GetMemberResponse__Output>
      GetStatusRequest: MessageTypeDefinition<_clusteros_v1_GetStatusRequest, _clusteros_v1_GetStatusRequest__Output>
      GetVersionRequest: MessageTypeDefinition<_clusteros_v1_GetVersionRequest, _clusteros_v1_GetVersionRequest__Output>
      GetVersionResponse: MessageTypeDefinition<_clusteros_v1_GetVersionResponse, _clusteros_v1_GetVersionResponse__Output>
      GetVotingRequest: MessageTypeDefinition<_clusteros_v1_GetVotingRequest, _clusteros_v1_GetVotingRequest__Output>
      Gpu: MessageTypeDefinition<_clusteros_v1_Gpu, _clusteros_v1_Gpu__Output>
      GpuHealth: EnumTypeDefinition
      GpuModel: MessageTypeDefinition<_clusteros_v1_GpuModel, _clusteros_v1_GpuModel__Output>
      Health: MessageTypeDefinition<_clusteros_v1_Health, _clusteros_v1_Health__Output>
      HealthService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_HealthServiceClient> & { service: _clusteros_v1_HealthServiceDefinition }
      Leader: MessageTypeDefinition<_clusteros_v1_Leader, _clusteros_v1_Leader__Output>
      LeaveClusterRequest: MessageTypeDefinition<_clusteros_v1_LeaveClusterRequest, _clusteros_v1_LeaveClusterRequest__Output>
      LeaveClusterResponse: MessageTypeDefinition<_clusteros_v1_LeaveClusterResponse, _clusteros_v1_LeaveClusterResponse__Output>
      Link: MessageTypeDefinition<_clusteros_v1_Link, _clusteros_v1_Link__Output>
      LinkPair: MessageTypeDefinition<_clusteros_v1_LinkPair, _clusteros_v1_LinkPair__Output>
      LinkState: EnumTypeDefinition
      ListMembersRequest: MessageTypeDefinition<_clusteros_v1_ListMembersRequest, _clusteros_v1_ListMembersRequest__Output>
      ListOperationsRequest: MessageTypeDefinition<_clusteros_v1_ListOperationsRequest, _clusteros_v1_ListOperationsRequest__Output>
      Loss: MessageTypeDefinition<_clusteros_v1_Loss, _clusteros_v1_Loss__Output>
      Member: MessageTypeDefinition<_clusteros_v1_Member, _clusteros_v1_Member__Output>
      MemberList: MessageTypeDefinition<_clusteros_v1_MemberList, _clusteros_v1_MemberList__Output>
      MemberName: MessageTypeDefinition<_clusteros_v1_MemberName, _clusteros_v1_MemberName__Output>
      MemberRecord: MessageTypeDefinition<_clusteros_v1_MemberRecord, _clusteros_v1_MemberRecord__Output>
      MemberService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_MemberServiceClient> & { service: _clusteros_v1_MemberServiceDefinition }
      MemberState: EnumTypeDefinition
      NewerSource: MessageTypeDefinition<_clusteros_v1_NewerSource, _clusteros_v1_NewerSource__Output>
      Operation: MessageTypeDefinition<_clusteros_v1_Operation, _clusteros_v1_Operation__Output>
      OperationKind: EnumTypeDefinition
      OperationList: MessageTypeDefinition<_clusteros_v1_OperationList, _clusteros_v1_OperationList__Output>
      OperationService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_OperationServiceClient> & { service: _clusteros_v1_OperationServiceDefinition }
      OperationStep: MessageTypeDefinition<_clusteros_v1_OperationStep, _clusteros_v1_OperationStep__Output>
      Outcome: EnumTypeDefinition
      PackageChange: MessageTypeDefinition<_clusteros_v1_PackageChange, _clusteros_v1_PackageChange__Output>
      PlanUpgradeRequest: MessageTypeDefinition<_clusteros_v1_PlanUpgradeRequest, _clusteros_v1_PlanUpgradeRequest__Output>
      Problem: MessageTypeDefinition<_clusteros_v1_Problem, _clusteros_v1_Problem__Output>
      RebootMemberRequest: MessageTypeDefinition<_clusteros_v1_RebootMemberRequest, _clusteros_v1_RebootMemberRequest__Output>
      RebootMemberResponse: MessageTypeDefinition<_clusteros_v1_RebootMemberResponse, _clusteros_v1_RebootMemberResponse__Output>
      RemoveMemberRequest: MessageTypeDefinition<_clusteros_v1_RemoveMemberRequest, _clusteros_v1_RemoveMemberRequest__Output>
      RemoveMemberResponse: MessageTypeDefinition<_clusteros_v1_RemoveMemberResponse, _clusteros_v1_RemoveMemberResponse__Output>
      RenameMemberRequest: MessageTypeDefinition<_clusteros_v1_RenameMemberRequest, _clusteros_v1_RenameMemberRequest__Output>
      RenameMemberResponse: MessageTypeDefinition<_clusteros_v1_RenameMemberResponse, _clusteros_v1_RenameMemberResponse__Output>
      ReportState: EnumTypeDefinition
      ResumeMemberRequest: MessageTypeDefinition<_clusteros_v1_ResumeMemberRequest, _clusteros_v1_ResumeMemberRequest__Output>
      RotateKeys: EnumTypeDefinition
      ServiceReport: MessageTypeDefinition<_clusteros_v1_ServiceReport, _clusteros_v1_ServiceReport__Output>
      Severity: EnumTypeDefinition
      StartUpgradeRequest: MessageTypeDefinition<_clusteros_v1_StartUpgradeRequest, _clusteros_v1_StartUpgradeRequest__Output>
      SteerUpgradeRequest: MessageTypeDefinition<_clusteros_v1_SteerUpgradeRequest, _clusteros_v1_SteerUpgradeRequest__Output>
      StepState: EnumTypeDefinition
      StreamEventsRequest: MessageTypeDefinition<_clusteros_v1_StreamEventsRequest, _clusteros_v1_StreamEventsRequest__Output>
      SupportEnd: MessageTypeDefinition<_clusteros_v1_SupportEnd, _clusteros_v1_SupportEnd__Output>
      TagMemberRequest: MessageTypeDefinition<_clusteros_v1_TagMemberRequest, _clusteros_v1_TagMemberRequest__Output>
      TagMemberResponse: MessageTypeDefinition<_clusteros_v1_TagMemberResponse, _clusteros_v1_TagMemberResponse__Output>
      TestNotificationRequest: MessageTypeDefinition<_clusteros_v1_TestNotificationRequest, _clusteros_v1_TestNotificationRequest__Output>
      TestNotificationResponse: MessageTypeDefinition<_clusteros_v1_TestNotificationResponse, _clusteros_v1_TestNotificationResponse__Output>
      TransferLeaderRequest: MessageTypeDefinition<_clusteros_v1_TransferLeaderRequest, _clusteros_v1_TransferLeaderRequest__Output>
      UpgradeMember: MessageTypeDefinition<_clusteros_v1_UpgradeMember, _clusteros_v1_UpgradeMember__Output>
      UpgradePlan: MessageTypeDefinition<_clusteros_v1_UpgradePlan, _clusteros_v1_UpgradePlan__Output>
      UpgradeService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_UpgradeServiceClient> & { service: _clusteros_v1_UpgradeServiceDefinition }
      UpgradeState: EnumTypeDefinition
      UpgradeStatus: MessageTypeDefinition<_clusteros_v1_UpgradeStatus, _clusteros_v1_UpgradeStatus__Output>
      UpgradeStepName: EnumTypeDefinition
      Verdict: EnumTypeDefinition
      VoterOverride: EnumTypeDefinition
      Voting: MessageTypeDefinition<_clusteros_v1_Voting, _clusteros_v1_Voting__Output>
      VotingNode: MessageTypeDefinition<_clusteros_v1_VotingNode, _clusteros_v1_VotingNode__Output>
      VotingRole: EnumTypeDefinition
      WatchMembersRequest: MessageTypeDefinition<_clusteros_v1_WatchMembersRequest, _clusteros_v1_WatchMembersRequest__Output>
      WatchOperationsRequest: MessageTypeDefinition<_clusteros_v1_WatchOperationsRequest, _clusteros_v1_WatchOperationsRequest__Output>
    }
  }
}

