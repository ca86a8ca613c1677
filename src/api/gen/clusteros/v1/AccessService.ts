// Original file: proto/clusteros/v1/access.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ChangeApprovalRequest as _clusteros_v1_ChangeApprovalRequest, ChangeApprovalRequest__Output as _clusteros_v1_ChangeApprovalRequest__Output } from '../../clusteros/v1/ChangeApprovalRequest.ts';
import type { ChangeApprovalResponse as _clusteros_v1_ChangeApprovalResponse, ChangeApprovalResponse__Output as _clusteros_v1_ChangeApprovalResponse__Output } from '../../clusteros/v1/ChangeApprovalResponse.ts';
import type { CreateTailnetKeyRequest as _clusteros_v1_CreateTailnetKeyRequest, CreateTailnetKeyRequest__Output as _clusteros_v1_CreateTailnetKeyRequest__Output } from '../../clusteros/v1/CreateTailnetKeyRequest.ts';
import type { CreateTailnetKeyResponse as _clusteros_v1_CreateTailnetKeyResponse, CreateTailnetKeyResponse__Output as _clusteros_v1_CreateTailnetKeyResponse__Output } from '../../clusteros/v1/CreateTailnetKeyResponse.ts';
import type { CreateTicketRequest as _clusteros_v1_CreateTicketRequest, CreateTicketRequest__Output as _clusteros_v1_CreateTicketRequest__Output } from '../../clusteros/v1/CreateTicketRequest.ts';
import type { CreateTicketResponse as _clusteros_v1_CreateTicketResponse, CreateTicketResponse__Output as _clusteros_v1_CreateTicketResponse__Output } from '../../clusteros/v1/CreateTicketResponse.ts';
import type { GetTailnetGrantsRequest as _clusteros_v1_GetTailnetGrantsRequest, GetTailnetGrantsRequest__Output as _clusteros_v1_GetTailnetGrantsRequest__Output } from '../../clusteros/v1/GetTailnetGrantsRequest.ts';
import type { GetTailnetGrantsResponse as _clusteros_v1_GetTailnetGrantsResponse, GetTailnetGrantsResponse__Output as _clusteros_v1_GetTailnetGrantsResponse__Output } from '../../clusteros/v1/GetTailnetGrantsResponse.ts';
import type { InviteRequest as _clusteros_v1_InviteRequest, InviteRequest__Output as _clusteros_v1_InviteRequest__Output } from '../../clusteros/v1/InviteRequest.ts';
import type { InviteResponse as _clusteros_v1_InviteResponse, InviteResponse__Output as _clusteros_v1_InviteResponse__Output } from '../../clusteros/v1/InviteResponse.ts';
import type { KeepTailnetClientRequest as _clusteros_v1_KeepTailnetClientRequest, KeepTailnetClientRequest__Output as _clusteros_v1_KeepTailnetClientRequest__Output } from '../../clusteros/v1/KeepTailnetClientRequest.ts';
import type { KeepTailnetClientResponse as _clusteros_v1_KeepTailnetClientResponse, KeepTailnetClientResponse__Output as _clusteros_v1_KeepTailnetClientResponse__Output } from '../../clusteros/v1/KeepTailnetClientResponse.ts';
import type { KeyRotation as _clusteros_v1_KeyRotation, KeyRotation__Output as _clusteros_v1_KeyRotation__Output } from '../../clusteros/v1/KeyRotation.ts';
import type { RotateClusterKeyRequest as _clusteros_v1_RotateClusterKeyRequest, RotateClusterKeyRequest__Output as _clusteros_v1_RotateClusterKeyRequest__Output } from '../../clusteros/v1/RotateClusterKeyRequest.ts';
import type { RotateServiceKeyRequest as _clusteros_v1_RotateServiceKeyRequest, RotateServiceKeyRequest__Output as _clusteros_v1_RotateServiceKeyRequest__Output } from '../../clusteros/v1/RotateServiceKeyRequest.ts';

export interface AccessServiceClient extends grpc.Client {
  ChangeApproval(argument: _clusteros_v1_ChangeApprovalRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  ChangeApproval(argument: _clusteros_v1_ChangeApprovalRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  ChangeApproval(argument: _clusteros_v1_ChangeApprovalRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  ChangeApproval(argument: _clusteros_v1_ChangeApprovalRequest, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  changeApproval(argument: _clusteros_v1_ChangeApprovalRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  changeApproval(argument: _clusteros_v1_ChangeApprovalRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  changeApproval(argument: _clusteros_v1_ChangeApprovalRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  changeApproval(argument: _clusteros_v1_ChangeApprovalRequest, callback: grpc.requestCallback<_clusteros_v1_ChangeApprovalResponse__Output>): grpc.ClientUnaryCall;
  
  CreateTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  CreateTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  CreateTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  CreateTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  createTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  createTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  createTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  createTailnetKey(argument: _clusteros_v1_CreateTailnetKeyRequest, callback: grpc.requestCallback<_clusteros_v1_CreateTailnetKeyResponse__Output>): grpc.ClientUnaryCall;
  
  CreateTicket(argument: _clusteros_v1_CreateTicketRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  CreateTicket(argument: _clusteros_v1_CreateTicketRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  CreateTicket(argument: _clusteros_v1_CreateTicketRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  CreateTicket(argument: _clusteros_v1_CreateTicketRequest, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  createTicket(argument: _clusteros_v1_CreateTicketRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  createTicket(argument: _clusteros_v1_CreateTicketRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  createTicket(argument: _clusteros_v1_CreateTicketRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  createTicket(argument: _clusteros_v1_CreateTicketRequest, callback: grpc.requestCallback<_clusteros_v1_CreateTicketResponse__Output>): grpc.ClientUnaryCall;
  
  GetTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  GetTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  GetTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  GetTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  getTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  getTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  getTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  getTailnetGrants(argument: _clusteros_v1_GetTailnetGrantsRequest, callback: grpc.requestCallback<_clusteros_v1_GetTailnetGrantsResponse__Output>): grpc.ClientUnaryCall;
  
  Invite(argument: _clusteros_v1_InviteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  Invite(argument: _clusteros_v1_InviteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  Invite(argument: _clusteros_v1_InviteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  Invite(argument: _clusteros_v1_InviteRequest, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  invite(argument: _clusteros_v1_InviteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  invite(argument: _clusteros_v1_InviteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  invite(argument: _clusteros_v1_InviteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  invite(argument: _clusteros_v1_InviteRequest, callback: grpc.requestCallback<_clusteros_v1_InviteResponse__Output>): grpc.ClientUnaryCall;
  
  KeepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  KeepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  KeepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  KeepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  keepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  keepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  keepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  keepTailnetClient(argument: _clusteros_v1_KeepTailnetClientRequest, callback: grpc.requestCallback<_clusteros_v1_KeepTailnetClientResponse__Output>): grpc.ClientUnaryCall;
  
  RotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  RotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  RotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  RotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateClusterKey(argument: _clusteros_v1_RotateClusterKeyRequest, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  
  RotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  RotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  RotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  RotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  rotateServiceKey(argument: _clusteros_v1_RotateServiceKeyRequest, callback: grpc.requestCallback<_clusteros_v1_KeyRotation__Output>): grpc.ClientUnaryCall;
  
}

export interface AccessServiceHandlers extends grpc.UntypedServiceImplementation {
  ChangeApproval: grpc.handleUnaryCall<_clusteros_v1_ChangeApprovalRequest__Output, _clusteros_v1_ChangeApprovalResponse>;
  
  CreateTailnetKey: grpc.handleUnaryCall<_clusteros_v1_CreateTailnetKeyRequest__Output, _clusteros_v1_CreateTailnetKeyResponse>;
  
  CreateTicket: grpc.handleUnaryCall<_clusteros_v1_CreateTicketRequest__Output, _clusteros_v1_CreateTicketResponse>;
  
  GetTailnetGrants: grpc.handleUnaryCall<_clusteros_v1_GetTailnetGrantsRequest__Output, _clusteros_v1_GetTailnetGrantsResponse>;
  
  Invite: grpc.handleUnaryCall<_clusteros_v1_InviteRequest__Output, _clusteros_v1_InviteResponse>;
  
  KeepTailnetClient: grpc.handleUnaryCall<_clusteros_v1_KeepTailnetClientRequest__Output, _clusteros_v1_KeepTailnetClientResponse>;
  
  RotateClusterKey: grpc.handleUnaryCall<_clusteros_v1_RotateClusterKeyRequest__Output, _clusteros_v1_KeyRotation>;
  
  RotateServiceKey: grpc.handleUnaryCall<_clusteros_v1_RotateServiceKeyRequest__Output, _clusteros_v1_KeyRotation>;
  
}

export interface AccessServiceDefinition extends grpc.ServiceDefinition {
  ChangeApproval: MethodDefinition<_clusteros_v1_ChangeApprovalRequest, _clusteros_v1_ChangeApprovalResponse, _clusteros_v1_ChangeApprovalRequest__Output, _clusteros_v1_ChangeApprovalResponse__Output>
  CreateTailnetKey: MethodDefinition<_clusteros_v1_CreateTailnetKeyRequest, _clusteros_v1_CreateTailnetKeyResponse, _clusteros_v1_CreateTailnetKeyRequest__Output, _clusteros_v1_CreateTailnetKeyResponse__Output>
  CreateTicket: MethodDefinition<_clusteros_v1_CreateTicketRequest, _clusteros_v1_CreateTicketResponse, _clusteros_v1_CreateTicketRequest__Output, _clusteros_v1_CreateTicketResponse__Output>
  GetTailnetGrants: MethodDefinition<_clusteros_v1_GetTailnetGrantsRequest, _clusteros_v1_GetTailnetGrantsResponse, _clusteros_v1_GetTailnetGrantsRequest__Output, _clusteros_v1_GetTailnetGrantsResponse__Output>
  Invite: MethodDefinition<_clusteros_v1_InviteRequest, _clusteros_v1_InviteResponse, _clusteros_v1_InviteRequest__Output, _clusteros_v1_InviteResponse__Output>
  KeepTailnetClient: MethodDefinition<_clusteros_v1_KeepTailnetClientRequest, _clusteros_v1_KeepTailnetClientResponse, _clusteros_v1_KeepTailnetClientRequest__Output, _clusteros_v1_KeepTailnetClientResponse__Output>
  RotateClusterKey: MethodDefinition<_clusteros_v1_RotateClusterKeyRequest, _clusteros_v1_KeyRotation, _clusteros_v1_RotateClusterKeyRequest__Output, _clusteros_v1_KeyRotation__Output>
  RotateServiceKey: MethodDefinition<_clusteros_v1_RotateServiceKeyRequest, _clusteros_v1_KeyRotation, _clusteros_v1_RotateServiceKeyRequest__Output, _clusteros_v1_KeyRotation__Output>
}
