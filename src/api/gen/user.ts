import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AddUserRequest as _clusteros_v1_AddUserRequest, AddUserRequest__Output as _clusteros_v1_AddUserRequest__Output } from './clusteros/v1/AddUserRequest.ts';
import type { ApplyConfigRequest as _clusteros_v1_ApplyConfigRequest, ApplyConfigRequest__Output as _clusteros_v1_ApplyConfigRequest__Output } from './clusteros/v1/ApplyConfigRequest.ts';
import type { ConfigChange as _clusteros_v1_ConfigChange, ConfigChange__Output as _clusteros_v1_ConfigChange__Output } from './clusteros/v1/ConfigChange.ts';
import type { ConfigServiceClient as _clusteros_v1_ConfigServiceClient, ConfigServiceDefinition as _clusteros_v1_ConfigServiceDefinition } from './clusteros/v1/ConfigService.ts';
import type { GetConfigRequest as _clusteros_v1_GetConfigRequest, GetConfigRequest__Output as _clusteros_v1_GetConfigRequest__Output } from './clusteros/v1/GetConfigRequest.ts';
import type { GetConfigResponse as _clusteros_v1_GetConfigResponse, GetConfigResponse__Output as _clusteros_v1_GetConfigResponse__Output } from './clusteros/v1/GetConfigResponse.ts';
import type { ListUsersRequest as _clusteros_v1_ListUsersRequest, ListUsersRequest__Output as _clusteros_v1_ListUsersRequest__Output } from './clusteros/v1/ListUsersRequest.ts';
import type { ListUsersResponse as _clusteros_v1_ListUsersResponse, ListUsersResponse__Output as _clusteros_v1_ListUsersResponse__Output } from './clusteros/v1/ListUsersResponse.ts';
import type { PendingSection as _clusteros_v1_PendingSection, PendingSection__Output as _clusteros_v1_PendingSection__Output } from './clusteros/v1/PendingSection.ts';
import type { RemoveUserRequest as _clusteros_v1_RemoveUserRequest, RemoveUserRequest__Output as _clusteros_v1_RemoveUserRequest__Output } from './clusteros/v1/RemoveUserRequest.ts';
import type { User as _clusteros_v1_User, User__Output as _clusteros_v1_User__Output } from './clusteros/v1/User.ts';
import type { UserServiceClient as _clusteros_v1_UserServiceClient, UserServiceDefinition as _clusteros_v1_UserServiceDefinition } from './clusteros/v1/UserService.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      AddUserRequest: MessageTypeDefinition<_clusteros_v1_AddUserRequest, _clusteros_v1_AddUserRequest__Output>
      ApplyConfigRequest: MessageTypeDefinition<_clusteros_v1_ApplyConfigRequest, _clusteros_v1_ApplyConfigRequest__Output>
      ConfigChange: MessageTypeDefinition<_clusteros_v1_ConfigChange, _clusteros_v1_ConfigChange__Output>
      ConfigService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_ConfigServiceClient> & { service: _clusteros_v1_ConfigServiceDefinition }
      GetConfigRequest: MessageTypeDefinition<_clusteros_v1_GetConfigRequest, _clusteros_v1_GetConfigRequest__Output>
      GetConfigResponse: MessageTypeDefinition<_clusteros_v1_GetConfigResponse, _clusteros_v1_GetConfigResponse__Output>
      ListUsersRequest: MessageTypeDefinition<_clusteros_v1_ListUsersRequest, _clusteros_v1_ListUsersRequest__Output>
      ListUsersResponse: MessageTypeDefinition<_clusteros_v1_ListUsersResponse, _clusteros_v1_ListUsersResponse__Output>
      PendingSection: MessageTypeDefinition<_clusteros_v1_PendingSection, _clusteros_v1_PendingSection__Output>
      RemoveUserRequest: MessageTypeDefinition<_clusteros_v1_RemoveUserRequest, _clusteros_v1_RemoveUserRequest__Output>
      User: MessageTypeDefinition<_clusteros_v1_User, _clusteros_v1_User__Output>
      UserService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_UserServiceClient> & { service: _clusteros_v1_UserServiceDefinition }
    }
  }
}

