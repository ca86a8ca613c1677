// Original file: proto/clusteros/v1/backup.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CheckBackupRequest as _clusteros_v1_CheckBackupRequest, CheckBackupRequest__Output as _clusteros_v1_CheckBackupRequest__Output } from '../../clusteros/v1/CheckBackupRequest.ts';
import type { CheckBackupResponse as _clusteros_v1_CheckBackupResponse, CheckBackupResponse__Output as _clusteros_v1_CheckBackupResponse__Output } from '../../clusteros/v1/CheckBackupResponse.ts';
import type { ExportStateRequest as _clusteros_v1_ExportStateRequest, ExportStateRequest__Output as _clusteros_v1_ExportStateRequest__Output } from '../../clusteros/v1/ExportStateRequest.ts';
import type { ExportStateResponse as _clusteros_v1_ExportStateResponse, ExportStateResponse__Output as _clusteros_v1_ExportStateResponse__Output } from '../../clusteros/v1/ExportStateResponse.ts';
import type { GetBackupStatusRequest as _clusteros_v1_GetBackupStatusRequest, GetBackupStatusRequest__Output as _clusteros_v1_GetBackupStatusRequest__Output } from '../../clusteros/v1/GetBackupStatusRequest.ts';
import type { GetPasswordRequest as _clusteros_v1_GetPasswordRequest, GetPasswordRequest__Output as _clusteros_v1_GetPasswordRequest__Output } from '../../clusteros/v1/GetPasswordRequest.ts';
import type { GetPasswordResponse as _clusteros_v1_GetPasswordResponse, GetPasswordResponse__Output as _clusteros_v1_GetPasswordResponse__Output } from '../../clusteros/v1/GetPasswordResponse.ts';
import type { GetRestoreStatusRequest as _clusteros_v1_GetRestoreStatusRequest, GetRestoreStatusRequest__Output as _clusteros_v1_GetRestoreStatusRequest__Output } from '../../clusteros/v1/GetRestoreStatusRequest.ts';
import type { GetRestoreStatusResponse as _clusteros_v1_GetRestoreStatusResponse, GetRestoreStatusResponse__Output as _clusteros_v1_GetRestoreStatusResponse__Output } from '../../clusteros/v1/GetRestoreStatusResponse.ts';
import type { ImportStateRequest as _clusteros_v1_ImportStateRequest, ImportStateRequest__Output as _clusteros_v1_ImportStateRequest__Output } from '../../clusteros/v1/ImportStateRequest.ts';
import type { ImportStateResponse as _clusteros_v1_ImportStateResponse, ImportStateResponse__Output as _clusteros_v1_ImportStateResponse__Output } from '../../clusteros/v1/ImportStateResponse.ts';
import type { ListBackupsRequest as _clusteros_v1_ListBackupsRequest, ListBackupsRequest__Output as _clusteros_v1_ListBackupsRequest__Output } from '../../clusteros/v1/ListBackupsRequest.ts';
import type { ListBackupsResponse as _clusteros_v1_ListBackupsResponse, ListBackupsResponse__Output as _clusteros_v1_ListBackupsResponse__Output } from '../../clusteros/v1/ListBackupsResponse.ts';
import type { ListVersionsRequest as _clusteros_v1_ListVersionsRequest, ListVersionsRequest__Output as _clusteros_v1_ListVersionsRequest__Output } from '../../clusteros/v1/ListVersionsRequest.ts';
import type { ListVersionsResponse as _clusteros_v1_ListVersionsResponse, ListVersionsResponse__Output as _clusteros_v1_ListVersionsResponse__Output } from '../../clusteros/v1/ListVersionsResponse.ts';
import type { RestoreClusterRequest as _clusteros_v1_RestoreClusterRequest, RestoreClusterRequest__Output as _clusteros_v1_RestoreClusterRequest__Output } from '../../clusteros/v1/RestoreClusterRequest.ts';
import type { RestoreClusterResponse as _clusteros_v1_RestoreClusterResponse, RestoreClusterResponse__Output as _clusteros_v1_RestoreClusterResponse__Output } from '../../clusteros/v1/RestoreClusterResponse.ts';
import type { RestoreFilesRequest as _clusteros_v1_RestoreFilesRequest, RestoreFilesRequest__Output as _clusteros_v1_RestoreFilesRequest__Output } from '../../clusteros/v1/RestoreFilesRequest.ts';
import type { RestoreFilesResponse as _clusteros_v1_RestoreFilesResponse, RestoreFilesResponse__Output as _clusteros_v1_RestoreFilesResponse__Output } from '../../clusteros/v1/RestoreFilesResponse.ts';
import type { SetRepositoryRequest as _clusteros_v1_SetRepositoryRequest, SetRepositoryRequest__Output as _clusteros_v1_SetRepositoryRequest__Output } from '../../clusteros/v1/SetRepositoryRequest.ts';
import type { SetRepositoryResponse as _clusteros_v1_SetRepositoryResponse, SetRepositoryResponse__Output as _clusteros_v1_SetRepositoryResponse__Output } from '../../clusteros/v1/SetRepositoryResponse.ts';
import type { StartBackupRequest as _clusteros_v1_StartBackupRequest, StartBackupRequest__Output as _clusteros_v1_StartBackupRequest__Output } from '../../clusteros/v1/StartBackupRequest.ts';
import type { StartBackupResponse as _clusteros_v1_StartBackupResponse, StartBackupResponse__Output as _clusteros_v1_StartBackupResponse__Output } from '../../clusteros/v1/StartBackupResponse.ts';
import type { Task as _clusteros_v1_Task, Task__Output as _clusteros_v1_Task__Output } from '../../clusteros/v1/Task.ts';

export interface BackupServiceClient extends grpc.Client {
  CheckBackup(argument: _clusteros_v1_CheckBackupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  CheckBackup(argument: _clusteros_v1_CheckBackupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  CheckBackup(argument: _clusteros_v1_CheckBackupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  CheckBackup(argument: _clusteros_v1_CheckBackupRequest, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  checkBackup(argument: _clusteros_v1_CheckBackupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  checkBackup(argument: _clusteros_v1_CheckBackupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  checkBackup(argument: _clusteros_v1_CheckBackupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  checkBackup(argument: _clusteros_v1_CheckBackupRequest, callback: grpc.requestCallback<_clusteros_v1_CheckBackupResponse__Output>): grpc.ClientUnaryCall;
  
  ExportState(argument: _clusteros_v1_ExportStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  ExportState(argument: _clusteros_v1_ExportStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  ExportState(argument: _clusteros_v1_ExportStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  ExportState(argument: _clusteros_v1_ExportStateRequest, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  exportState(argument: _clusteros_v1_ExportStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  exportState(argument: _clusteros_v1_ExportStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  exportState(argument: _clusteros_v1_ExportStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  exportState(argument: _clusteros_v1_ExportStateRequest, callback: grpc.requestCallback<_clusteros_v1_ExportStateResponse__Output>): grpc.ClientUnaryCall;
  
  GetBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  GetBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  GetBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  GetBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  getBackupStatus(argument: _clusteros_v1_GetBackupStatusRequest, callback: grpc.requestCallback<_clusteros_v1_Task__Output>): grpc.ClientUnaryCall;
  
  GetPassword(argument: _clusteros_v1_GetPasswordRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  GetPassword(argument: _clusteros_v1_GetPasswordRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  GetPassword(argument: _clusteros_v1_GetPasswordRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  GetPassword(argument: _clusteros_v1_GetPasswordRequest, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  getPassword(argument: _clusteros_v1_GetPasswordRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  getPassword(argument: _clusteros_v1_GetPasswordRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  getPassword(argument: _clusteros_v1_GetPasswordRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  getPassword(argument: _clusteros_v1_GetPasswordRequest, callback: grpc.requestCallback<_clusteros_v1_GetPasswordResponse__Output>): grpc.ClientUnaryCall;
  
  GetRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  GetRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  GetRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  GetRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  getRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  getRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  getRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  getRestoreStatus(argument: _clusteros_v1_GetRestoreStatusRequest, callback: grpc.requestCallback<_clusteros_v1_GetRestoreStatusResponse__Output>): grpc.ClientUnaryCall;
  
  ImportState(argument: _clusteros_v1_ImportStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  ImportState(argument: _clusteros_v1_ImportStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  ImportState(argument: _clusteros_v1_ImportStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  ImportState(argument: _clusteros_v1_ImportStateRequest, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  importState(argument: _clusteros_v1_ImportStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  importState(argument: _clusteros_v1_ImportStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  importState(argument: _clusteros_v1_ImportStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  importState(argument: _clusteros_v1_ImportStateRequest, callback: grpc.requestCallback<_clusteros_v1_ImportStateResponse__Output>): grpc.ClientUnaryCall;
  
  ListBackups(argument: _clusteros_v1_ListBackupsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  ListBackups(argument: _clusteros_v1_ListBackupsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  ListBackups(argument: _clusteros_v1_ListBackupsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  ListBackups(argument: _clusteros_v1_ListBackupsRequest, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  listBackups(argument: _clusteros_v1_ListBackupsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  listBackups(argument: _clusteros_v1_ListBackupsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  listBackups(argument: _clusteros_v1_ListBackupsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  listBackups(argument: _clusteros_v1_ListBackupsRequest, callback: grpc.requestCallback<_clusteros_v1_ListBackupsResponse__Output>): grpc.ClientUnaryCall;
  
  ListVersions(argument: _clusteros_v1_ListVersionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  ListVersions(argument: _clusteros_v1_ListVersionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  ListVersions(argument: _clusteros_v1_ListVersionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  ListVersions(argument: _clusteros_v1_ListVersionsRequest, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  listVersions(argument: _clusteros_v1_ListVersionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  listVersions(argument: _clusteros_v1_ListVersionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  listVersions(argument: _clusteros_v1_ListVersionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  listVersions(argument: _clusteros_v1_ListVersionsRequest, callback: grpc.requestCallback<_clusteros_v1_ListVersionsResponse__Output>): grpc.ClientUnaryCall;
  
  RestoreCluster(argument: _clusteros_v1_RestoreClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  RestoreCluster(argument: _clusteros_v1_RestoreClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  RestoreCluster(argument: _clusteros_v1_RestoreClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  RestoreCluster(argument: _clusteros_v1_RestoreClusterRequest, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  restoreCluster(argument: _clusteros_v1_RestoreClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  restoreCluster(argument: _clusteros_v1_RestoreClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  restoreCluster(argument: _clusteros_v1_RestoreClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  restoreCluster(argument: _clusteros_v1_RestoreClusterRequest, callback: grpc.requestCallback<_clusteros_v1_RestoreClusterResponse__Output>): grpc.ClientUnaryCall;
  
  RestoreFiles(argument: _clusteros_v1_RestoreFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  RestoreFiles(argument: _clusteros_v1_RestoreFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  RestoreFiles(argument: _clusteros_v1_RestoreFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  RestoreFiles(argument: _clusteros_v1_RestoreFilesRequest, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  restoreFiles(argument: _clusteros_v1_RestoreFilesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  restoreFiles(argument: _clusteros_v1_RestoreFilesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  restoreFiles(argument: _clusteros_v1_RestoreFilesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  restoreFiles(argument: _clusteros_v1_RestoreFilesRequest, callback: grpc.requestCallback<_clusteros_v1_RestoreFilesResponse__Output>): grpc.ClientUnaryCall;
  
  SetRepository(argument: _clusteros_v1_SetRepositoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  SetRepository(argument: _clusteros_v1_SetRepositoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  SetRepository(argument: _clusteros_v1_SetRepositoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  SetRepository(argument: _clusteros_v1_SetRepositoryRequest, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  setRepository(argument: _clusteros_v1_SetRepositoryRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  setRepository(argument: _clusteros_v1_SetRepositoryRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  setRepository(argument: _clusteros_v1_SetRepositoryRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  setRepository(argument: _clusteros_v1_SetRepositoryRequest, callback: grpc.requestCallback<_clusteros_v1_SetRepositoryResponse__Output>): grpc.ClientUnaryCall;
  
  StartBackup(argument: _clusteros_v1_StartBackupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  StartBackup(argument: _clusteros_v1_StartBackupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  StartBackup(argument: _clusteros_v1_StartBackupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  StartBackup(argument: _clusteros_v1_StartBackupRequest, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  startBackup(argument: _clusteros_v1_StartBackupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  startBackup(argument: _clusteros_v1_StartBackupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  startBackup(argument: _clusteros_v1_StartBackupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  startBackup(argument: _clusteros_v1_StartBackupRequest, callback: grpc.requestCallback<_clusteros_v1_StartBackupResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface BackupServiceHandlers extends grpc.UntypedServiceImplementation {
  CheckBackup: grpc.handleUnaryCall<_clusteros_v1_CheckBackupRequest__Output, _clusteros_v1_CheckBackupResponse>;
  
  ExportState: grpc.handleUnaryCall<_clusteros_v1_ExportStateRequest__Output, _clusteros_v1_ExportStateResponse>;
  
  GetBackupStatus: grpc.handleUnaryCall<_clusteros_v1_GetBackupStatusRequest__Output, _clusteros_v1_Task>;
  
  GetPassword: grpc.handleUnaryCall<_clusteros_v1_GetPasswordRequest__Output, _clusteros_v1_GetPasswordResponse>;
  
  GetRestoreStatus: grpc.handleUnaryCall<_clusteros_v1_GetRestoreStatusRequest__Output, _clusteros_v1_GetRestoreStatusResponse>;
  
  ImportState: grpc.handleUnaryCall<_clusteros_v1_ImportStateRequest__Output, _clusteros_v1_ImportStateResponse>;
  
  ListBackups: grpc.handleUnaryCall<_clusteros_v1_ListBackupsRequest__Output, _clusteros_v1_ListBackupsResponse>;
  
  ListVersions: grpc.handleUnaryCall<_clusteros_v1_ListVersionsRequest__Output, _clusteros_v1_ListVersionsResponse>;
  
  RestoreCluster: grpc.handleUnaryCall<_clusteros_v1_RestoreClusterRequest__Output, _clusteros_v1_RestoreClusterResponse>;
  
  RestoreFiles: grpc.handleUnaryCall<_clusteros_v1_RestoreFilesRequest__Output, _clusteros_v1_RestoreFilesResponse>;
  
  SetRepository: grpc.handleUnaryCall<_clusteros_v1_SetRepositoryRequest__Output, _clusteros_v1_SetRepositoryResponse>;
  
  StartBackup: grpc.handleUnaryCall<_clusteros_v1_StartBackupRequest__Output, _clusteros_v1_StartBackupResponse>;
  
}

export interface BackupServiceDefinition extends grpc.ServiceDefinition {
  CheckBackup: MethodDefinition<_clusteros_v1_CheckBackupRequest, _clusteros_v1_CheckBackupResponse, _clusteros_v1_CheckBackupRequest__Output, _clusteros_v1_CheckBackupResponse__Output>
  ExportState: MethodDefinition<_clusteros_v1_ExportStateRequest, _clusteros_v1_ExportStateResponse, _clusteros_v1_ExportStateRequest__Output, _clusteros_v1_ExportStateResponse__Output>
  GetBackupStatus: MethodDefinition<_clusteros_v1_GetBackupStatusRequest, _clusteros_v1_Task, _clusteros_v1_GetBackupStatusRequest__Output, _clusteros_v1_Task__Output>
  GetPassword: MethodDefinition<_clusteros_v1_GetPasswordRequest, _clusteros_v1_GetPasswordResponse, _clusteros_v1_GetPasswordRequest__Output, _clusteros_v1_GetPasswordResponse__Output>
  GetRestoreStatus: MethodDefinition<_clusteros_v1_GetRestoreStatusRequest, _clusteros_v1_GetRestoreStatusResponse, _clusteros_v1_GetRestoreStatusRequest__Output, _clusteros_v1_GetRestoreStatusResponse__Output>
  ImportState: MethodDefinition<_clusteros_v1_ImportStateRequest, _clusteros_v1_ImportStateResponse, _clusteros_v1_ImportStateRequest__Output, _clusteros_v1_ImportStateResponse__Output>
  ListBackups: MethodDefinition<_clusteros_v1_ListBackupsRequest, _clusteros_v1_ListBackupsResponse, _clusteros_v1_ListBackupsRequest__Output, _clusteros_v1_ListBackupsResponse__Output>
  ListVersions: MethodDefinition<_clusteros_v1_ListVersionsRequest, _clusteros_v1_ListVersionsResponse, _clusteros_v1_ListVersionsRequest__Output, _clusteros_v1_ListVersionsResponse__Output>
  RestoreCluster: MethodDefinition<_clusteros_v1_RestoreClusterRequest, _clusteros_v1_RestoreClusterResponse, _clusteros_v1_RestoreClusterRequest__Output, _clusteros_v1_RestoreClusterResponse__Output>
  RestoreFiles: MethodDefinition<_clusteros_v1_RestoreFilesRequest, _clusteros_v1_RestoreFilesResponse, _clusteros_v1_RestoreFilesRequest__Output, _clusteros_v1_RestoreFilesResponse__Output>
  SetRepository: MethodDefinition<_clusteros_v1_SetRepositoryRequest, _clusteros_v1_SetRepositoryResponse, _clusteros_v1_SetRepositoryRequest__Output, _clusteros_v1_SetRepositoryResponse__Output>
  StartBackup: MethodDefinition<_clusteros_v1_StartBackupRequest, _clusteros_v1_StartBackupResponse, _clusteros_v1_StartBackupRequest__Output, _clusteros_v1_StartBackupResponse__Output>
}
