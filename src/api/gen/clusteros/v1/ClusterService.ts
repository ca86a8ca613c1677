// Original file: proto/clusteros/v1/cluster.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ChangeVotingRequest as _clusteros_v1_ChangeVotingRequest, ChangeVotingRequest__Output as _clusteros_v1_ChangeVotingRequest__Output } from '../../clusteros/v1/ChangeVotingRequest.ts';
import type { ClusterStatus as _clusteros_v1_ClusterStatus, ClusterStatus__Output as _clusteros_v1_ClusterStatus__Output } from '../../clusteros/v1/ClusterStatus.ts';
import type { Event as _clusteros_v1_Event, Event__Output as _clusteros_v1_Event__Output } from '../../clusteros/v1/Event.ts';
import type { GetLeaderRequest as _clusteros_v1_GetLeaderRequest, GetLeaderRequest__Output as _clusteros_v1_GetLeaderRequest__Output } from '../../clusteros/v1/GetLeaderRequest.ts';
import type { GetStatusRequest as _clusteros_v1_GetStatusRequest, GetStatusRequest__Output as _clusteros_v1_GetStatusRequest__Output } from '../../clusteros/v1/GetStatusRequest.ts';
import type { GetVersionRequest as _clusteros_v1_GetVersionRequest, GetVersionRequest__Output as _clusteros_v1_GetVersionRequest__Output } from '../../clusteros/v1/GetVersionRequest.ts';
import type { GetVersionResponse as _clusteros_v1_GetVersionResponse, GetVersionResponse__Output as _clusteros_v1_GetVersionResponse__Output } from '../../clusteros/v1/GetVersionResponse.ts';
import type { GetVotingRequest as _clusteros_v1_GetVotingRequest, GetVotingRequest__Output as _clusteros_v1_GetVotingRequest__Output } from '../../clusteros/v1/GetVotingRequest.ts';
import type { Leader as _clusteros_v1_Leader, Leader__Output as _clusteros_v1_Leader__Output } from '../../clusteros/v1/Leader.ts';
import type { StreamEventsRequest as _clusteros_v1_StreamEventsRequest, StreamEventsRequest__Output as _clusteros_v1_StreamEventsRequest__Output } from '../../clusteros/v1/StreamEventsRequest.ts';
import type { TransferLeaderRequest as _clusteros_v1_TransferLeaderRequest, TransferLeaderRequest__Output as _clusteros_v1_TransferLeaderRequest__Output } from '../../clusteros/v1/TransferLeaderRequest.ts';
import type { Voting as _clusteros_v1_Voting, Voting__Output as _clusteros_v1_Voting__Output } from '../../clusteros/v1/Voting.ts';

export interface ClusterServiceClient extends grpc.Client {
  ChangeVoting(argument: _clusteros_v1_ChangeVotingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  ChangeVoting(argument: _clusteros_v1_ChangeVotingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  ChangeVoting(argument: _clusteros_v1_ChangeVotingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  ChangeVoting(argument: _clusteros_v1_ChangeVotingRequest, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  changeVoting(argument: _clusteros_v1_ChangeVotingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  changeVoting(argument: _clusteros_v1_ChangeVotingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  changeVoting(argument: _clusteros_v1_ChangeVotingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  changeVoting(argument: _clusteros_v1_ChangeVotingRequest, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  
  GetLeader(argument: _clusteros_v1_GetLeaderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  GetLeader(argument: _clusteros_v1_GetLeaderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  GetLeader(argument: _clusteros_v1_GetLeaderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  GetLeader(argument: _clusteros_v1_GetLeaderRequest, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  getLeader(argument: _clusteros_v1_GetLeaderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  getLeader(argument: _clusteros_v1_GetLeaderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  getLeader(argument: _clusteros_v1_GetLeaderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  getLeader(argument: _clusteros_v1_GetLeaderRequest, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  
  GetStatus(argument: _clusteros_v1_GetStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _clusteros_v1_GetStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _clusteros_v1_GetStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _clusteros_v1_GetStatusRequest, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _clusteros_v1_GetStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _clusteros_v1_GetStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _clusteros_v1_GetStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _clusteros_v1_GetStatusRequest, callback: grpc.requestCallback<_clusteros_v1_ClusterStatus__Output>): grpc.ClientUnaryCall;
  
  GetVersion(argument: _clusteros_v1_GetVersionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  GetVersion(argument: _clusteros_v1_GetVersionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  GetVersion(argument: _clusteros_v1_GetVersionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  GetVersion(argument: _clusteros_v1_GetVersionRequest, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  getVersion(argument: _clusteros_v1_GetVersionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  getVersion(argument: _clusteros_v1_GetVersionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  getVersion(argument: _clusteros_v1_GetVersionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  getVersion(argument: _clusteros_v1_GetVersionRequest, callback: grpc.requestCallback<_clusteros_v1_GetVersionResponse__Output>): grpc.ClientUnaryCall;
  
  GetVoting(argument: _clusteros_v1_GetVotingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  GetVoting(argument: _clusteros_v1_GetVotingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  GetVoting(argument: _clusteros_v1_GetVotingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  GetVoting(argument: _clusteros_v1_GetVotingRequest, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  getVoting(argument: _clusteros_v1_GetVotingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  getVoting(argument: _clusteros_v1_GetVotingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  getVoting(argument: _clusteros_v1_GetVotingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  getVoting(argument: _clusteros_v1_GetVotingRequest, callback: grpc.requestCallback<_clusteros_v1_Voting__Output>): grpc.ClientUnaryCall;
  
  StreamEvents(argument: _clusteros_v1_StreamEventsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Event__Output>;
  StreamEvents(argument: _clusteros_v1_StreamEventsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Event__Output>;
  streamEvents(argument: _clusteros_v1_StreamEventsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Event__Output>;
  streamEvents(argument: _clusteros_v1_StreamEventsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_Event__Output>;
  
  TransferLeader(argument: _clusteros_v1_TransferLeaderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  TransferLeader(argument: _clusteros_v1_TransferLeaderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  TransferLeader(argument: _clusteros_v1_TransferLeaderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  TransferLeader(argument: _clusteros_v1_TransferLeaderRequest, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  transferLeader(argument: _clusteros_v1_TransferLeaderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  transferLeader(argument: _clusteros_v1_TransferLeaderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  transferLeader(argument: _clusteros_v1_TransferLeaderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  transferLeader(argument: _clusteros_v1_TransferLeaderRequest, callback: grpc.requestCallback<_clusteros_v1_Leader__Output>): grpc.ClientUnaryCall;
  
}

export interface ClusterServiceHandlers extends grpc.UntypedServiceImplementation {
  ChangeVoting: grpc.handleUnaryCall<_clusteros_v1_ChangeVotingRequest__Output, _clusteros_v1_Voting>;
  
  GetLeader: grpc.handleUnaryCall<_clusteros_v1_GetLeaderRequest__Output, _clusteros_v1_Leader>;
  
  GetStatus: grpc.handleUnaryCall<_clusteros_v1_GetStatusRequest__Output, _clusteros_v1_ClusterStatus>;
  
  GetVersion: grpc.handleUnaryCall<_clusteros_v1_GetVersionRequest__Output, _clusteros_v1_GetVersionResponse>;
  
  GetVoting: grpc.handleUnaryCall<_clusteros_v1_GetVotingRequest__Output, _clusteros_v1_Voting>;
  
  StreamEvents: grpc.handleServerStreamingCall<_clusteros_v1_StreamEventsRequest__Output, _clusteros_v1_Event>;
  
  TransferLeader: grpc.handleUnaryCall<_clusteros_v1_TransferLeaderRequest__Output, _clusteros_v1_Leader>;
  
}

export interface ClusterServiceDefinition extends grpc.ServiceDefinition {
  ChangeVoting: MethodDefinition<_clusteros_v1_ChangeVotingRequest, _clusteros_v1_Voting, _clusteros_v1_ChangeVotingRequest__Output, _clusteros_v1_Voting__Output>
  GetLeader: MethodDefinition<_clusteros_v1_GetLeaderRequest, _clusteros_v1_Leader, _clusteros_v1_GetLeaderRequest__Output, _clusteros_v1_Leader__Output>
  GetStatus: MethodDefinition<_clusteros_v1_GetStatusRequest, _clusteros_v1_ClusterStatus, _clusteros_v1_GetStatusRequest__Output, _clusteros_v1_ClusterStatus__Output>
  GetVersion: MethodDefinition<_clusteros_v1_GetVersionRequest, _clusteros_v1_GetVersionResponse, _clusteros_v1_GetVersionRequest__Output, _clusteros_v1_GetVersionResponse__Output>
  GetVoting: MethodDefinition<_clusteros_v1_GetVotingRequest, _clusteros_v1_Voting, _clusteros_v1_GetVotingRequest__Output, _clusteros_v1_Voting__Output>
  StreamEvents: MethodDefinition<_clusteros_v1_StreamEventsRequest, _clusteros_v1_Event, _clusteros_v1_StreamEventsRequest__Output, _clusteros_v1_Event__Output>
  TransferLeader: MethodDefinition<_clusteros_v1_TransferLeaderRequest, _clusteros_v1_Leader, _clusteros_v1_TransferLeaderRequest__Output, _clusteros_v1_Leader__Output>
}
