// Original file: proto/clusteros/v1/user.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AddUserRequest as _clusteros_v1_AddUserRequest, AddUserRequest__Output as _clusteros_v1_AddUserRequest__Output } from '../../clusteros/v1/AddUserRequest.ts';
import type { ConfigChange as _clusteros_v1_ConfigChange, ConfigChange__Output as _clusteros_v1_ConfigChange__Output } from '../../clusteros/v1/ConfigChange.ts';
import type { CopyUserFilesRequest as _clusteros_v1_CopyUserFilesRequest, CopyUserFilesRequest__Output as _clusteros_v1_CopyUserFilesRequest__Output } from '../../clusteros/v1/CopyUserFilesRequest.ts';
import type { CopyUserFilesResponse as _clusteros_v1_CopyUserFilesResponse, CopyUserFilesResponse__Output as _clusteros_v1_CopyUserFilesResponse__Output } from '../../clusteros/v1/CopyUserFilesResponse.ts';
import type { CreateSignInRequest as _clusteros_v1_CreateSignInRequest, CreateSignInRequest__Output as _clusteros_v1_CreateSignInRequest__Output } from '../../clusteros/v1/CreateSignInRequest.ts';
import type { CreateSignInResponse as _clusteros_v1_CreateSignInResponse, CreateSignInResponse__Output as _clusteros_v1_CreateSignInResponse__Output } from '../../clusteros/v1/CreateSignInResponse.ts';
import type { FindAccountsRequest as _clusteros_v1_FindAccountsRequest, FindAccountsRequest__Output as _clusteros_v1_FindAccountsRequest__Output } from '../../clusteros/v1/FindAccountsRequest.ts';
import type { FindAccountsResponse as _clusteros_v1_FindAccountsResponse, FindAccountsResponse__Output as _clusteros_v1_FindAccountsResponse__Output } from '../../clusteros/v1/FindAccountsResponse.ts';
import type { ListUsersRequest as _clusteros_v1_ListUsersRequest, ListUsersRequest__Output as _clusteros_v1_ListUsersRequest__Output } from '../../clusteros/v1/ListUsersRequest.ts';
import type { ListUsersResponse as _clusteros_v1_ListUsersResponse, ListUsersResponse__Output as _clusteros_v1_ListUsersResponse__Output } from '../../clusteros/v1/ListUsersResponse.ts';
import type { RemoveUserRequest as _clusteros_v1_RemoveUserRequest, RemoveUserRequest__Output as _clusteros_v1_RemoveUserRequest__Output } from '../../clusteros/v1/RemoveUserRequest.ts';
import type { RepairProjectRequest as _clusteros_v1_RepairProjectRequest, RepairProjectRequest__Output as _clusteros_v1_RepairProjectRequest__Output } from '../../clusteros/v1/RepairProjectRequest.ts';
import type { RepairProjectResponse as _clusteros_v1_RepairProjectResponse, RepairProjectResponse__Output as _clusteros_v1_RepairProjectResponse__Output } from '../../clusteros/v1/RepairProjectResponse.ts';

export interface UserServiceClient extends grpc.Client {
  AddUser(argument: _clusteros_v1_AddUserRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  AddUser(argument: _clusteros_v1_AddUserRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  AddUser(argument: _clusteros_v1_AddUserRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  AddUser(argument: _clusteros_v1_AddUserRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addUser(argument: _clusteros_v1_AddUserRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addUser(argument: _clusteros_v1_AddUserRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addUser(argument: _clusteros_v1_AddUserRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addUser(argument: _clusteros_v1_AddUserRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  
  CopyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  CopyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  CopyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  CopyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  copyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  copyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  copyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  copyUserFiles(argument: _clusteros_v1_CopyUserFilesRequest, callback: grpc.requestCallback<_clusteros_v1_CopyUserFilesResponse__Output>): grpc.ClientUnaryCall;
  
  CreateSignIn(argument: _clusteros_v1_CreateSignInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  CreateSignIn(argument: _clusteros_v1_CreateSignInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  CreateSignIn(argument: _clusteros_v1_CreateSignInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  CreateSignIn(argument: _clusteros_v1_CreateSignInRequest, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  createSignIn(argument: _clusteros_v1_CreateSignInRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  createSignIn(argument: _clusteros_v1_CreateSignInRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  createSignIn(argument: _clusteros_v1_CreateSignInRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  createSignIn(argument: _clusteros_v1_CreateSignInRequest, callback: grpc.requestCallback<_clusteros_v1_CreateSignInResponse__Output>): grpc.ClientUnaryCall;
  
  FindAccounts(argument: _clusteros_v1_FindAccountsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  FindAccounts(argument: _clusteros_v1_FindAccountsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  FindAccounts(argument: _clusteros_v1_FindAccountsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  FindAccounts(argument: _clusteros_v1_FindAccountsRequest, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  findAccounts(argument: _clusteros_v1_FindAccountsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  findAccounts(argument: _clusteros_v1_FindAccountsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  findAccounts(argument: _clusteros_v1_FindAccountsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  findAccounts(argument: _clusteros_v1_FindAccountsRequest, callback: grpc.requestCallback<_clusteros_v1_FindAccountsResponse__Output>): grpc.ClientUnaryCall;
  
  ListUsers(argument: _clusteros_v1_ListUsersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  ListUsers(argument: _clusteros_v1_ListUsersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  ListUsers(argument: _clusteros_v1_ListUsersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  ListUsers(argument: _clusteros_v1_ListUsersRequest, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  listUsers(argument: _clusteros_v1_ListUsersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  listUsers(argument: _clusteros_v1_ListUsersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  listUsers(argument: _clusteros_v1_ListUsersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  listUsers(argument: _clusteros_v1_ListUsersRequest, callback: grpc.requestCallback<_clusteros_v1_ListUsersResponse__Output>): grpc.ClientUnaryCall;
  
  RemoveUser(argument: _clusteros_v1_RemoveUserRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  RemoveUser(argument: _clusteros_v1_RemoveUserRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  RemoveUser(argument: _clusteros_v1_RemoveUserRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  RemoveUser(argument: _clusteros_v1_RemoveUserRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removeUser(argument: _clusteros_v1_RemoveUserRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removeUser(argument: _clusteros_v1_RemoveUserRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removeUser(argument: _clusteros_v1_RemoveUserRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removeUser(argument: _clusteros_v1_RemoveUserRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  
  RepairProject(argument: _clusteros_v1_RepairProjectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  RepairProject(argument: _clusteros_v1_RepairProjectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  RepairProject(argument: _clusteros_v1_RepairProjectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  RepairProject(argument: _clusteros_v1_RepairProjectRequest, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  repairProject(argument: _clusteros_v1_RepairProjectRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  repairProject(argument: _clusteros_v1_RepairProjectRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  repairProject(argument: _clusteros_v1_RepairProjectRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  repairProject(argument: _clusteros_v1_RepairProjectRequest, callback: grpc.requestCallback<_clusteros_v1_RepairProjectResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface UserServiceHandlers extends grpc.UntypedServiceImplementation {
  AddUser: grpc.handleUnaryCall<_clusteros_v1_AddUserRequest__Output, _clusteros_v1_ConfigChange>;
  
  CopyUserFiles: grpc.handleUnaryCall<_clusteros_v1_CopyUserFilesRequest__Output, _clusteros_v1_CopyUserFilesResponse>;
  
  CreateSignIn: grpc.handleUnaryCall<_clusteros_v1_CreateSignInRequest__Output, _clusteros_v1_CreateSignInResponse>;
  
  FindAccounts: grpc.handleUnaryCall<_clusteros_v1_FindAccountsRequest__Output, _clusteros_v1_FindAccountsResponse>;
  
  ListUsers: grpc.handleUnaryCall<_clusteros_v1_ListUsersRequest__Output, _clusteros_v1_ListUsersResponse>;
  
  RemoveUser: grpc.handleUnaryCall<_clusteros_v1_RemoveUserRequest__Output, _clusteros_v1_ConfigChange>;
  
  RepairProject: grpc.handleUnaryCall<_clusteros_v1_RepairProjectRequest__Output, _clusteros_v1_RepairProjectResponse>;
  
}

export interface UserServiceDefinition extends grpc.ServiceDefinition {
  AddUser: MethodDefinition<_clusteros_v1_AddUserRequest, _clusteros_v1_ConfigChange, _clusteros_v1_AddUserRequest__Output, _clusteros_v1_ConfigChange__Output>
  CopyUserFiles: MethodDefinition<_clusteros_v1_CopyUserFilesRequest, _clusteros_v1_CopyUserFilesResponse, _clusteros_v1_CopyUserFilesRequest__Output, _clusteros_v1_CopyUserFilesResponse__Output>
  CreateSignIn: MethodDefinition<_clusteros_v1_CreateSignInRequest, _clusteros_v1_CreateSignInResponse, _clusteros_v1_CreateSignInRequest__Output, _clusteros_v1_CreateSignInResponse__Output>
  FindAccounts: MethodDefinition<_clusteros_v1_FindAccountsRequest, _clusteros_v1_FindAccountsResponse, _clusteros_v1_FindAccountsRequest__Output, _clusteros_v1_FindAccountsResponse__Output>
  ListUsers: MethodDefinition<_clusteros_v1_ListUsersRequest, _clusteros_v1_ListUsersResponse, _clusteros_v1_ListUsersRequest__Output, _clusteros_v1_ListUsersResponse__Output>
  RemoveUser: MethodDefinition<_clusteros_v1_RemoveUserRequest, _clusteros_v1_ConfigChange, _clusteros_v1_RemoveUserRequest__Output, _clusteros_v1_ConfigChange__Output>
  RepairProject: MethodDefinition<_clusteros_v1_RepairProjectRequest, _clusteros_v1_RepairProjectResponse, _clusteros_v1_RepairProjectRequest__Output, _clusteros_v1_RepairProjectResponse__Output>
}
