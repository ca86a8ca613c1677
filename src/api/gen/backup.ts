import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { ApplyConfigRequest as _clusteros_v1_ApplyConfigRequest, ApplyConfigRequest__Output as _clusteros_v1_ApplyConfigRequest__Output } from './clusteros/v1/ApplyConfigRequest.ts';
import type { Backup as _clusteros_v1_Backup, Backup__Output as _clusteros_v1_Backup__Output } from './clusteros/v1/Backup.ts';
import type { BackupServiceClient as _clusteros_v1_BackupServiceClient, BackupServiceDefinition as _clusteros_v1_BackupServiceDefinition } from './clusteros/v1/BackupService.ts';
import type { CheckBackupRequest as _clusteros_v1_CheckBackupRequest, CheckBackupRequest__Output as _clusteros_v1_CheckBackupRequest__Output } from './clusteros/v1/CheckBackupRequest.ts';
import type { CheckBackupResponse as _clusteros_v1_CheckBackupResponse, CheckBackupResponse__Output as _clusteros_v1_CheckBackupResponse__Output } from './clusteros/v1/CheckBackupResponse.ts';
import type { ConfigChange as _clusteros_v1_ConfigChange, ConfigChange__Output as _clusteros_v1_ConfigChange__Output } from './clusteros/v1/ConfigChange.ts';
import type { ConfigServiceClient as _clusteros_v1_ConfigServiceClient, ConfigServiceDefinition as _clusteros_v1_ConfigServiceDefinition } from './clusteros/v1/ConfigService.ts';
import type { ExportStateRequest as _clusteros_v1_ExportStateRequest, ExportStateRequest__Output as _clusteros_v1_ExportStateRequest__Output } from './clusteros/v1/ExportStateRequest.ts';
import type { ExportStateResponse as _clusteros_v1_ExportStateResponse, ExportStateResponse__Output as _clusteros_v1_ExportStateResponse__Output } from './clusteros/v1/ExportStateResponse.ts';
import type { FilePlan as _clusteros_v1_FilePlan, FilePlan__Output as _clusteros_v1_FilePlan__Output } from './clusteros/v1/FilePlan.ts';
import type { FileVersion as _clusteros_v1_FileVersion, FileVersion__Output as _clusteros_v1_FileVersion__Output } from './clusteros/v1/FileVersion.ts';
import type { GetBackupStatusRequest as _clusteros_v1_GetBackupStatusRequest, GetBackupStatusRequest__Output as _clusteros_v1_GetBackupStatusRequest__Output } from './clusteros/v1/GetBackupStatusRequest.ts';
import type { GetConfigRequest as _clusteros_v1_GetConfigRequest, GetConfigRequest__Output as _clusteros_v1_GetConfigRequest__Output } from './clusteros/v1/GetConfigRequest.ts';
import type { GetConfigResponse as _clusteros_v1_GetConfigResponse, GetConfigResponse__Output as _clusteros_v1_GetConfigResponse__Output } from './clusteros/v1/GetConfigResponse.ts';
import type { GetPasswordRequest as _clusteros_v1_GetPasswordRequest, GetPasswordRequest__Output as _clusteros_v1_GetPasswordRequest__Output } from './clusteros/v1/GetPasswordRequest.ts';
import type { GetPasswordResponse as _clusteros_v1_GetPasswordResponse, GetPasswordResponse__Output as _clusteros_v1_GetPasswordResponse__Output } from './clusteros/v1/GetPasswordResponse.ts';
import type { GetRestoreStatusRequest as _clusteros_v1_GetRestoreStatusRequest, GetRestoreStatusRequest__Output as _clusteros_v1_GetRestoreStatusRequest__Output } from './clusteros/v1/GetRestoreStatusRequest.ts';
import type { GetRestoreStatusResponse as _clusteros_v1_GetRestoreStatusResponse, GetRestoreStatusResponse__Output as _clusteros_v1_GetRestoreStatusResponse__Output } from './clusteros/v1/GetRestoreStatusResponse.ts';
import type { ImportStateRequest as _clusteros_v1_ImportStateRequest, ImportStateRequest__Output as _clusteros_v1_ImportStateRequest__Output } from './clusteros/v1/ImportStateRequest.ts';
import type { ImportStateResponse as _clusteros_v1_ImportStateResponse, ImportStateResponse__Output as _clusteros_v1_ImportStateResponse__Output } from './clusteros/v1/ImportStateResponse.ts';
import type { ListBackupsRequest as _clusteros_v1_ListBackupsRequest, ListBackupsRequest__Output as _clusteros_v1_ListBackupsRequest__Output } from './clusteros/v1/ListBackupsRequest.ts';
import type { ListBackupsResponse as _clusteros_v1_ListBackupsResponse, ListBackupsResponse__Output as _clusteros_v1_ListBackupsResponse__Output } from './clusteros/v1/ListBackupsResponse.ts';
import type { ListVersionsRequest as _clusteros_v1_ListVersionsRequest, ListVersionsRequest__Output as _clusteros_v1_ListVersionsRequest__Output } from './clusteros/v1/ListVersionsRequest.ts';
import type { ListVersionsResponse as _clusteros_v1_ListVersionsResponse, ListVersionsResponse__Output as _clusteros_v1_ListVersionsResponse__Output } from './clusteros/v1/ListVersionsResponse.ts';
import type { PendingSection as _clusteros_v1_PendingSection, PendingSection__Output as _clusteros_v1_PendingSection__Output } from './clusteros/v1/PendingSection.ts';
import type { Place as _clusteros_v1_Place, Place__Output as _clusteros_v1_Place__Output } from './clusteros/v1/Place.ts';
import type { Reinstatement as _clusteros_v1_Reinstatement, Reinstatement__Output as _clusteros_v1_Reinstatement__Output } from './clusteros/v1/Reinstatement.ts';
import type { RestoreClusterRequest as _clusteros_v1_RestoreClusterRequest, RestoreClusterRequest__Output as _clusteros_v1_RestoreClusterRequest__Output } from './clusteros/v1/RestoreClusterRequest.ts';
import type { RestoreClusterResponse as _clusteros_v1_RestoreClusterResponse, RestoreClusterResponse__Output as _clusteros_v1_RestoreClusterResponse__Output } from './clusteros/v1/RestoreClusterResponse.ts';
import type { RestoreFilesRequest as _clusteros_v1_RestoreFilesRequest, RestoreFilesRequest__Output as _clusteros_v1_RestoreFilesRequest__Output } from './clusteros/v1/RestoreFilesRequest.ts';
import type { RestoreFilesResponse as _clusteros_v1_RestoreFilesResponse, RestoreFilesResponse__Output as _clusteros_v1_RestoreFilesResponse__Output } from './clusteros/v1/RestoreFilesResponse.ts';
import type { SetRepositoryRequest as _clusteros_v1_SetRepositoryRequest, SetRepositoryRequest__Output as _clusteros_v1_SetRepositoryRequest__Output } from './clusteros/v1/SetRepositoryRequest.ts';
import type { SetRepositoryResponse as _clusteros_v1_SetRepositoryResponse, SetRepositoryResponse__Output as _clusteros_v1_SetRepositoryResponse__Output } from './clusteros/v1/SetRepositoryResponse.ts';
import type { StartBackupRequest as _clusteros_v1_StartBackupRequest, StartBackupRequest__Output as _clusteros_v1_StartBackupRequest__Output } from './clusteros/v1/StartBackupRequest.ts';
import type { StartBackupResponse as _clusteros_v1_StartBackupResponse, StartBackupResponse__Output as _clusteros_v1_StartBackupResponse__Output } from './clusteros/v1/StartBackupResponse.ts';
import type { Task as _clusteros_v1_Task, Task__Output as _clusteros_v1_Task__Output } from './clusteros/v1/Task.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      ApplyConfigRequest: MessageTypeDefinition<_clusteros_v1_ApplyConfigRequest, _clusteros_v1_ApplyConfigRequest__Output>
      Backup: MessageTypeDefinition<_clusteros_v1_Backup, _clusteros_v1_Backup__Output>
      BackupService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_BackupServiceClient> & { service: _clusteros_v1_BackupServiceDefinition }
      CheckBackupRequest: MessageTypeDefinition<_clusteros_v1_CheckBackupRequest, _clusteros_v1_CheckBackupRequest__Output>
      CheckBackupResponse: MessageTypeDefinition<_clusteros_v1_CheckBackupResponse, _clusteros_v1_CheckBackupResponse__Output>
      ConfigChange: MessageTypeDefinition<_clusteros_v1_ConfigChange, _clusteros_v1_ConfigChange__Output>
      ConfigService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_ConfigServiceClient> & { service: _clusteros_v1_ConfigServiceDefinition }
      ExportStateRequest: MessageTypeDefinition<_clusteros_v1_ExportStateRequest, _clusteros_v1_ExportStateRequest__Output>
      ExportStateResponse: MessageTypeDefinition<_clusteros_v1_ExportStateResponse, _clusteros_v1_ExportStateResponse__Output>
      FilePlan: MessageTypeDefinition<_clusteros_v1_FilePlan, _clusteros_v1_FilePlan__Output>
      FileVersion: MessageTypeDefinition<_clusteros_v1_FileVersion, _clusteros_v1_FileVersion__Output>
      GetBackupStatusRequest: MessageTypeDefinition<_clusteros_v1_GetBackupStatusRequest, _clusteros_v1_GetBackupStatusRequest__Output>
      GetConfigRequest: MessageTypeDefinition<_clusteros_v1_GetConfigRequest, _clusteros_v1_GetConfigRequest__Output>
      GetConfigResponse: MessageTypeDefinition<_clusteros_v1_GetConfigResponse, _clusteros_v1_GetConfigResponse__Output>
      GetPasswordRequest: MessageTypeDefinition<_clusteros_v1_GetPasswordRequest, _clusteros_v1_GetPasswordRequest__Output>
      GetPasswordResponse: MessageTypeDefinition<_clusteros_v1_GetPasswordResponse, _clusteros_v1_GetPasswordResponse__Output>
      GetRestoreStatusRequest: MessageTypeDefinition<_clusteros_v1_GetRestoreStatusRequest, _clusteros_v1_GetRestoreStatusRequest__Output>
      GetRestoreStatusResponse: MessageTypeDefinition<_clusteros_v1_GetRestoreStatusResponse, _clusteros_v1_GetRestoreStatusResponse__Output>
      ImportStateRequest: MessageTypeDefinition<_clusteros_v1_ImportStateRequest, _clusteros_v1_ImportStateRequest__Output>
      ImportStateResponse: MessageTypeDefinition<_clusteros_v1_ImportStateResponse, _clusteros_v1_ImportStateResponse__Output>
      ListBackupsRequest: MessageTypeDefinition<_clusteros_v1_ListBackupsRequest, _clusteros_v1_ListBackupsRequest__Output>
      ListBackupsResponse: MessageTypeDefinition<_clusteros_v1_ListBackupsResponse, _clusteros_v1_ListBackupsResponse__Output>
      ListVersionsRequest: MessageTypeDefinition<_clusteros_v1_ListVersionsRequest, _clusteros_v1_ListVersionsRequest__Output>
      ListVersionsResponse: MessageTypeDefinition<_clusteros_v1_ListVersionsResponse, _clusteros_v1_ListVersionsResponse__Output>
      PendingSection: MessageTypeDefinition<_clusteros_v1_PendingSection, _clusteros_v1_PendingSection__Output>
      Place: MessageTypeDefinition<_clusteros_v1_Place, _clusteros_v1_Place__Output>
      PlaceEffect: EnumTypeDefinition
      Reinstatement: MessageTypeDefinition<_clusteros_v1_Reinstatement, _clusteros_v1_Reinstatement__Output>
      RestoreClusterRequest: MessageTypeDefinition<_clusteros_v1_RestoreClusterRequest, _clusteros_v1_RestoreClusterRequest__Output>
      RestoreClusterResponse: MessageTypeDefinition<_clusteros_v1_RestoreClusterResponse, _clusteros_v1_RestoreClusterResponse__Output>
      RestoreFilesRequest: MessageTypeDefinition<_clusteros_v1_RestoreFilesRequest, _clusteros_v1_RestoreFilesRequest__Output>
      RestoreFilesResponse: MessageTypeDefinition<_clusteros_v1_RestoreFilesResponse, _clusteros_v1_RestoreFilesResponse__Output>
      SetRepositoryRequest: MessageTypeDefinition<_clusteros_v1_SetRepositoryRequest, _clusteros_v1_SetRepositoryRequest__Output>
      SetRepositoryResponse: MessageTypeDefinition<_clusteros_v1_SetRepositoryResponse, _clusteros_v1_SetRepositoryResponse__Output>
      StartBackupRequest: MessageTypeDefinition<_clusteros_v1_StartBackupRequest, _clusteros_v1_StartBackupRequest__Output>
      StartBackupResponse: MessageTypeDefinition<_clusteros_v1_StartBackupResponse, _clusteros_v1_StartBackupResponse__Output>
      Task: MessageTypeDefinition<_clusteros_v1_Task, _clusteros_v1_Task__Output>
      TaskState: EnumTypeDefinition
    }
  }
}

