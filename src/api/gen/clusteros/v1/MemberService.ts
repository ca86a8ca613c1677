// Original file: proto/clusteros/v1/member.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AcceptGpusRequest as _clusteros_v1_AcceptGpusRequest, AcceptGpusRequest__Output as _clusteros_v1_AcceptGpusRequest__Output } from '../../clusteros/v1/AcceptGpusRequest.ts';
import type { AcceptGpusResponse as _clusteros_v1_AcceptGpusResponse, AcceptGpusResponse__Output as _clusteros_v1_AcceptGpusResponse__Output } from '../../clusteros/v1/AcceptGpusResponse.ts';
import type { DrainMemberRequest as _clusteros_v1_DrainMemberRequest, DrainMemberRequest__Output as _clusteros_v1_DrainMemberRequest__Output } from '../../clusteros/v1/DrainMemberRequest.ts';
import type { GetMemberRequest as _clusteros_v1_GetMemberRequest, GetMemberRequest__Output as _clusteros_v1_GetMemberRequest__Output } from '../../clusteros/v1/GetMemberRequest.ts';
import type { GetMemberResponse as _clusteros_v1_GetMemberResponse, GetMemberResponse__Output as _clusteros_v1_GetMemberResponse__Output } from '../../clusteros/v1/GetMemberResponse.ts';
import type { LeaveClusterRequest as _clusteros_v1_LeaveClusterRequest, LeaveClusterRequest__Output as _clusteros_v1_LeaveClusterRequest__Output } from '../../clusteros/v1/LeaveClusterRequest.ts';
import type { LeaveClusterResponse as _clusteros_v1_LeaveClusterResponse, LeaveClusterResponse__Output as _clusteros_v1_LeaveClusterResponse__Output } from '../../clusteros/v1/LeaveClusterResponse.ts';
import type { ListMembersRequest as _clusteros_v1_ListMembersRequest, ListMembersRequest__Output as _clusteros_v1_ListMembersRequest__Output } from '../../clusteros/v1/ListMembersRequest.ts';
import type { MemberList as _clusteros_v1_MemberList, MemberList__Output as _clusteros_v1_MemberList__Output } from '../../clusteros/v1/MemberList.ts';
import type { MemberName as _clusteros_v1_MemberName, MemberName__Output as _clusteros_v1_MemberName__Output } from '../../clusteros/v1/MemberName.ts';
import type { RebootMemberRequest as _clusteros_v1_RebootMemberRequest, RebootMemberRequest__Output as _clusteros_v1_RebootMemberRequest__Output } from '../../clusteros/v1/RebootMemberRequest.ts';
import type { RebootMemberResponse as _clusteros_v1_RebootMemberResponse, RebootMemberResponse__Output as _clusteros_v1_RebootMemberResponse__Output } from '../../clusteros/v1/RebootMemberResponse.ts';
import type { RemoveMemberRequest as _clusteros_v1_RemoveMemberRequest, RemoveMemberRequest__Output as _clusteros_v1_RemoveMemberRequest__Output } from '../../clusteros/v1/RemoveMemberRequest.ts';
import type { RemoveMemberResponse as _clusteros_v1_RemoveMemberResponse, RemoveMemberResponse__Output as _clusteros_v1_RemoveMemberResponse__Output } from '../../clusteros/v1/RemoveMemberResponse.ts';
import type { RenameMemberRequest as _clusteros_v1_RenameMemberRequest, RenameMemberRequest__Output as _clusteros_v1_RenameMemberRequest__Output } from '../../clusteros/v1/RenameMemberRequest.ts';
import type { RenameMemberResponse as _clusteros_v1_RenameMemberResponse, RenameMemberResponse__Output as _clusteros_v1_RenameMemberResponse__Output } from '../../clusteros/v1/RenameMemberResponse.ts';
import type { ResumeMemberRequest as _clusteros_v1_ResumeMemberRequest, ResumeMemberRequest__Output as _clusteros_v1_ResumeMemberRequest__Output } from '../../clusteros/v1/ResumeMemberRequest.ts';
import type { TagMemberRequest as _clusteros_v1_TagMemberRequest, TagMemberRequest__Output as _clusteros_v1_TagMemberRequest__Output } from '../../clusteros/v1/TagMemberRequest.ts';
import type { TagMemberResponse as _clusteros_v1_TagMemberResponse, TagMemberResponse__Output as _clusteros_v1_TagMemberResponse__Output } from '../../clusteros/v1/TagMemberResponse.ts';
import type { WatchMembersRequest as _clusteros_v1_WatchMembersRequest, WatchMembersRequest__Output as _clusteros_v1_WatchMembersRequest__Output } from '../../clusteros/v1/WatchMembersRequest.ts';

export interface MemberServiceClient extends grpc.Client {
  AcceptGpus(argument: _clusteros_v1_AcceptGpusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  AcceptGpus(argument: _clusteros_v1_AcceptGpusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  AcceptGpus(argument: _clusteros_v1_AcceptGpusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  AcceptGpus(argument: _clusteros_v1_AcceptGpusRequest, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  acceptGpus(argument: _clusteros_v1_AcceptGpusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  acceptGpus(argument: _clusteros_v1_AcceptGpusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  acceptGpus(argument: _clusteros_v1_AcceptGpusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  acceptGpus(argument: _clusteros_v1_AcceptGpusRequest, callback: grpc.requestCallback<_clusteros_v1_AcceptGpusResponse__Output>): grpc.ClientUnaryCall;
  
  DrainMember(argument: _clusteros_v1_DrainMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  DrainMember(argument: _clusteros_v1_DrainMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  DrainMember(argument: _clusteros_v1_DrainMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  DrainMember(argument: _clusteros_v1_DrainMemberRequest, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  drainMember(argument: _clusteros_v1_DrainMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  drainMember(argument: _clusteros_v1_DrainMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  drainMember(argument: _clusteros_v1_DrainMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  drainMember(argument: _clusteros_v1_DrainMemberRequest, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  
  GetMember(argument: _clusteros_v1_GetMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  GetMember(argument: _clusteros_v1_GetMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  GetMember(argument: _clusteros_v1_GetMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  GetMember(argument: _clusteros_v1_GetMemberRequest, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  getMember(argument: _clusteros_v1_GetMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  getMember(argument: _clusteros_v1_GetMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  getMember(argument: _clusteros_v1_GetMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  getMember(argument: _clusteros_v1_GetMemberRequest, callback: grpc.requestCallback<_clusteros_v1_GetMemberResponse__Output>): grpc.ClientUnaryCall;
  
  LeaveCluster(argument: _clusteros_v1_LeaveClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  LeaveCluster(argument: _clusteros_v1_LeaveClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  LeaveCluster(argument: _clusteros_v1_LeaveClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  LeaveCluster(argument: _clusteros_v1_LeaveClusterRequest, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  leaveCluster(argument: _clusteros_v1_LeaveClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  leaveCluster(argument: _clusteros_v1_LeaveClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  leaveCluster(argument: _clusteros_v1_LeaveClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  leaveCluster(argument: _clusteros_v1_LeaveClusterRequest, callback: grpc.requestCallback<_clusteros_v1_LeaveClusterResponse__Output>): grpc.ClientUnaryCall;
  
  ListMembers(argument: _clusteros_v1_ListMembersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  ListMembers(argument: _clusteros_v1_ListMembersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  ListMembers(argument: _clusteros_v1_ListMembersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  ListMembers(argument: _clusteros_v1_ListMembersRequest, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  listMembers(argument: _clusteros_v1_ListMembersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  listMembers(argument: _clusteros_v1_ListMembersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  listMembers(argument: _clusteros_v1_ListMembersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  listMembers(argument: _clusteros_v1_ListMembersRequest, callback: grpc.requestCallback<_clusteros_v1_MemberList__Output>): grpc.ClientUnaryCall;
  
  RebootMember(argument: _clusteros_v1_RebootMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  RebootMember(argument: _clusteros_v1_RebootMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  RebootMember(argument: _clusteros_v1_RebootMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  RebootMember(argument: _clusteros_v1_RebootMemberRequest, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  rebootMember(argument: _clusteros_v1_RebootMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  rebootMember(argument: _clusteros_v1_RebootMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  rebootMember(argument: _clusteros_v1_RebootMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  rebootMember(argument: _clusteros_v1_RebootMemberRequest, callback: grpc.requestCallback<_clusteros_v1_RebootMemberResponse__Output>): grpc.ClientUnaryCall;
  
  RemoveMember(argument: _clusteros_v1_RemoveMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _clusteros_v1_RemoveMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _clusteros_v1_RemoveMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  RemoveMember(argument: _clusteros_v1_RemoveMemberRequest, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _clusteros_v1_RemoveMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _clusteros_v1_RemoveMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _clusteros_v1_RemoveMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  removeMember(argument: _clusteros_v1_RemoveMemberRequest, callback: grpc.requestCallback<_clusteros_v1_RemoveMemberResponse__Output>): grpc.ClientUnaryCall;
  
  RenameMember(argument: _clusteros_v1_RenameMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  RenameMember(argument: _clusteros_v1_RenameMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  RenameMember(argument: _clusteros_v1_RenameMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  RenameMember(argument: _clusteros_v1_RenameMemberRequest, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  renameMember(argument: _clusteros_v1_RenameMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  renameMember(argument: _clusteros_v1_RenameMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  renameMember(argument: _clusteros_v1_RenameMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  renameMember(argument: _clusteros_v1_RenameMemberRequest, callback: grpc.requestCallback<_clusteros_v1_RenameMemberResponse__Output>): grpc.ClientUnaryCall;
  
  ResumeMember(argument: _clusteros_v1_ResumeMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  ResumeMember(argument: _clusteros_v1_ResumeMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  ResumeMember(argument: _clusteros_v1_ResumeMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  ResumeMember(argument: _clusteros_v1_ResumeMemberRequest, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  resumeMember(argument: _clusteros_v1_ResumeMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  resumeMember(argument: _clusteros_v1_ResumeMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  resumeMember(argument: _clusteros_v1_ResumeMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  resumeMember(argument: _clusteros_v1_ResumeMemberRequest, callback: grpc.requestCallback<_clusteros_v1_MemberName__Output>): grpc.ClientUnaryCall;
  
  TagMember(argument: _clusteros_v1_TagMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  TagMember(argument: _clusteros_v1_TagMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  TagMember(argument: _clusteros_v1_TagMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  TagMember(argument: _clusteros_v1_TagMemberRequest, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  tagMember(argument: _clusteros_v1_TagMemberRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  tagMember(argument: _clusteros_v1_TagMemberRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  tagMember(argument: _clusteros_v1_TagMemberRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  tagMember(argument: _clusteros_v1_TagMemberRequest, callback: grpc.requestCallback<_clusteros_v1_TagMemberResponse__Output>): grpc.ClientUnaryCall;
  
  WatchMembers(argument: _clusteros_v1_WatchMembersRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_MemberList__Output>;
  WatchMembers(argument: _clusteros_v1_WatchMembersRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_MemberList__Output>;
  watchMembers(argument: _clusteros_v1_WatchMembersRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_MemberList__Output>;
  watchMembers(argument: _clusteros_v1_WatchMembersRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_MemberList__Output>;
  
}

export interface MemberServiceHandlers extends grpc.UntypedServiceImplementation {
  AcceptGpus: grpc.handleUnaryCall<_clusteros_v1_AcceptGpusRequest__Output, _clusteros_v1_AcceptGpusResponse>;
  
  DrainMember: grpc.handleUnaryCall<_clusteros_v1_DrainMemberRequest__Output, _clusteros_v1_MemberName>;
  
  GetMember: grpc.handleUnaryCall<_clusteros_v1_GetMemberRequest__Output, _clusteros_v1_GetMemberResponse>;
  
  LeaveCluster: grpc.handleUnaryCall<_clusteros_v1_LeaveClusterRequest__Output, _clusteros_v1_LeaveClusterResponse>;
  
  ListMembers: grpc.handleUnaryCall<_clusteros_v1_ListMembersRequest__Output, _clusteros_v1_MemberList>;
  
  RebootMember: grpc.handleUnaryCall<_clusteros_v1_RebootMemberRequest__Output, _clusteros_v1_RebootMemberResponse>;
  
  RemoveMember: grpc.handleUnaryCall<_clusteros_v1_RemoveMemberRequest__Output, _clusteros_v1_RemoveMemberResponse>;
  
  RenameMember: grpc.handleUnaryCall<_clusteros_v1_RenameMemberRequest__Output, _clusteros_v1_RenameMemberResponse>;
  
  ResumeMember: grpc.handleUnaryCall<_clusteros_v1_ResumeMemberRequest__Output, _clusteros_v1_MemberName>;
  
  TagMember: grpc.handleUnaryCall<_clusteros_v1_TagMemberRequest__Output, _clusteros_v1_TagMemberResponse>;
  
  WatchMembers: grpc.handleServerStreamingCall<_clusteros_v1_WatchMembersRequest__Output, _clusteros_v1_MemberList>;
  
}

export interface MemberServiceDefinition extends grpc.ServiceDefinition {
  AcceptGpus: MethodDefinition<_clusteros_v1_AcceptGpusRequest, _clusteros_v1_AcceptGpusResponse, _clusteros_v1_AcceptGpusRequest__Output, _clusteros_v1_AcceptGpusResponse__Output>
  DrainMember: MethodDefinition<_clusteros_v1_DrainMemberRequest, _clusteros_v1_MemberName, _clusteros_v1_DrainMemberRequest__Output, _clusteros_v1_MemberName__Output>
  GetMember: MethodDefinition<_clusteros_v1_GetMemberRequest, _clusteros_v1_GetMemberResponse, _clusteros_v1_GetMemberRequest__Output, _clusteros_v1_GetMemberResponse__Output>
  LeaveCluster: MethodDefinition<_clusteros_v1_LeaveClusterRequest, _clusteros_v1_LeaveClusterResponse, _clusteros_v1_LeaveClusterRequest__Output, _clusteros_v1_LeaveClusterResponse__Output>
  ListMembers: MethodDefinition<_clusteros_v1_ListMembersRequest, _clusteros_v1_MemberList, _clusteros_v1_ListMembersRequest__Output, _clusteros_v1_MemberList__Output>
  RebootMember: MethodDefinition<_clusteros_v1_RebootMemberRequest, _clusteros_v1_RebootMemberResponse, _clusteros_v1_RebootMemberRequest__Output, _clusteros_v1_RebootMemberResponse__Output>
  RemoveMember: MethodDefinition<_clusteros_v1_RemoveMemberRequest, _clusteros_v1_RemoveMemberResponse, _clusteros_v1_RemoveMemberRequest__Output, _clusteros_v1_RemoveMemberResponse__Output>
  RenameMember: MethodDefinition<_clusteros_v1_RenameMemberRequest, _clusteros_v1_RenameMemberResponse, _clusteros_v1_RenameMemberRequest__Output, _clusteros_v1_RenameMemberResponse__Output>
  ResumeMember: MethodDefinition<_clusteros_v1_ResumeMemberRequest, _clusteros_v1_MemberName, _clusteros_v1_ResumeMemberRequest__Output, _clusteros_v1_MemberName__Output>
  TagMember: MethodDefinition<_clusteros_v1_TagMemberRequest, _clusteros_v1_TagMemberResponse, _clusteros_v1_TagMemberRequest__Output, _clusteros_v1_TagMemberResponse__Output>
  WatchMembers: MethodDefinition<_clusteros_v1_WatchMembersRequest, _clusteros_v1_MemberList, _clusteros_v1_WatchMembersRequest__Output, _clusteros_v1_MemberList__Output>
}
