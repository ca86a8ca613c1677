import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AccessServiceClient as _clusteros_v1_AccessServiceClient, AccessServiceDefinition as _clusteros_v1_AccessServiceDefinition } from './clusteros/v1/AccessService.ts';
import type { ChangeApprovalRequest as _clusteros_v1_ChangeApprovalRequest, ChangeApprovalRequest__Output as _clusteros_v1_ChangeApprovalRequest__Output } from './clusteros/v1/ChangeApprovalRequest.ts';
import type { ChangeApprovalResponse as _clusteros_v1_ChangeApprovalResponse, ChangeApprovalResponse__Output as _clusteros_v1_ChangeApprovalResponse__Output } from './clusteros/v1/ChangeApprovalResponse.ts';
import type { CreateTailnetKeyRequest as _clusteros_v1_CreateTailnetKeyRequest, CreateTailnetKeyRequest__Output as _clusteros_v1_CreateTailnetKeyRequest__Output } from './clusteros/v1/CreateTailnetKeyRequest.ts';
import type { CreateTailnetKeyResponse as _clusteros_v1_CreateTailnetKeyResponse, CreateTailnetKeyResponse__Output as _clusteros_v1_CreateTailnetKeyResponse__Output } from './clusteros/v1/CreateTailnetKeyResponse.ts';
import type { CreateTicketRequest as _clusteros_v1_CreateTicketRequest, CreateTicketRequest__Output as _clusteros_v1_CreateTicketRequest__Output } from './clusteros/v1/CreateTicketRequest.ts';
import type { CreateTicketResponse as _clusteros_v1_CreateTicketResponse, CreateTicketResponse__Output as _clusteros_v1_CreateTicketResponse__Output } from './clusteros/v1/CreateTicketResponse.ts';
import type { GetTailnetGrantsRequest as _clusteros_v1_GetTailnetGrantsRequest, GetTailnetGrantsRequest__Output as _clusteros_v1_GetTailnetGrantsRequest__Output } from './clusteros/v1/GetTailnetGrantsRequest.ts';
import type { GetTailnetGrantsResponse as _clusteros_v1_GetTailnetGrantsResponse, GetTailnetGrantsResponse__Output as _clusteros_v1_GetTailnetGrantsResponse__Output } from './clusteros/v1/GetTailnetGrantsResponse.ts';
import type { InviteRequest as _clusteros_v1_InviteRequest, InviteRequest__Output as _clusteros_v1_InviteRequest__Output } from './clusteros/v1/InviteRequest.ts';
import type { InviteResponse as _clusteros_v1_InviteResponse, InviteResponse__Output as _clusteros_v1_InviteResponse__Output } from './clusteros/v1/InviteResponse.ts';
import type { KeepTailnetClientRequest as _clusteros_v1_KeepTailnetClientRequest, KeepTailnetClientRequest__Output as _clusteros_v1_KeepTailnetClientRequest__Output } from './clusteros/v1/KeepTailnetClientRequest.ts';
import type { KeepTailnetClientResponse as _clusteros_v1_KeepTailnetClientResponse, KeepTailnetClientResponse__Output as _clusteros_v1_KeepTailnetClientResponse__Output } from './clusteros/v1/KeepTailnetClientResponse.ts';
import type { KeyRotation as _clusteros_v1_KeyRotation, KeyRotation__Output as _clusteros_v1_KeyRotation__Output } from './clusteros/v1/KeyRotation.ts';
import type { NewMachine as _clusteros_v1_NewMachine, NewMachine__Output as _clusteros_v1_NewMachine__Output } from './clusteros/v1/NewMachine.ts';
import type { RotateClusterKeyRequest as _clusteros_v1_RotateClusterKeyRequest, RotateClusterKeyRequest__Output as _clusteros_v1_RotateClusterKeyRequest__Output } from './clusteros/v1/RotateClusterKeyRequest.ts';
import type { RotateServiceKeyRequest as _clusteros_v1_RotateServiceKeyRequest, RotateServiceKeyRequest__Output as _clusteros_v1_RotateServiceKeyRequest__Output } from './clusteros/v1/RotateServiceKeyRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      AccessService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_AccessServiceClient> & { service: _clusteros_v1_AccessServiceDefinition }
      ApprovalMode: EnumTypeDefinition
      ChangeApprovalRequest: MessageTypeDefinition<_clusteros_v1_ChangeApprovalRequest, _clusteros_v1_ChangeApprovalRequest__Output>
      ChangeApprovalResponse: MessageTypeDefinition<_clusteros_v1_ChangeApprovalResponse, _clusteros_v1_ChangeApprovalResponse__Output>
      CreateTailnetKeyRequest: MessageTypeDefinition<_clusteros_v1_CreateTailnetKeyRequest, _clusteros_v1_CreateTailnetKeyRequest__Output>
      CreateTailnetKeyResponse: MessageTypeDefinition<_clusteros_v1_CreateTailnetKeyResponse, _clusteros_v1_CreateTailnetKeyResponse__Output>
      CreateTicketRequest: MessageTypeDefinition<_clusteros_v1_CreateTicketRequest, _clusteros_v1_CreateTicketRequest__Output>
      CreateTicketResponse: MessageTypeDefinition<_clusteros_v1_CreateTicketResponse, _clusteros_v1_CreateTicketResponse__Output>
      GetTailnetGrantsRequest: MessageTypeDefinition<_clusteros_v1_GetTailnetGrantsRequest, _clusteros_v1_GetTailnetGrantsRequest__Output>
      GetTailnetGrantsResponse: MessageTypeDefinition<_clusteros_v1_GetTailnetGrantsResponse, _clusteros_v1_GetTailnetGrantsResponse__Output>
      InviteRequest: MessageTypeDefinition<_clusteros_v1_InviteRequest, _clusteros_v1_InviteRequest__Output>
      InviteResponse: MessageTypeDefinition<_clusteros_v1_InviteResponse, _clusteros_v1_InviteResponse__Output>
      KeepTailnetClientRequest: MessageTypeDefinition<_clusteros_v1_KeepTailnetClientRequest, _clusteros_v1_KeepTailnetClientRequest__Output>
      KeepTailnetClientResponse: MessageTypeDefinition<_clusteros_v1_KeepTailnetClientResponse, _clusteros_v1_KeepTailnetClientResponse__Output>
      KeyRotation: MessageTypeDefinition<_clusteros_v1_KeyRotation, _clusteros_v1_KeyRotation__Output>
      NewMachine: MessageTypeDefinition<_clusteros_v1_NewMachine, _clusteros_v1_NewMachine__Output>
      RotateClusterKeyRequest: MessageTypeDefinition<_clusteros_v1_RotateClusterKeyRequest, _clusteros_v1_RotateClusterKeyRequest__Output>
      RotateServiceKeyRequest: MessageTypeDefinition<_clusteros_v1_RotateServiceKeyRequest, _clusteros_v1_RotateServiceKeyRequest__Output>
    }
  }
}

