import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Accusation as _clusteros_v1_Accusation, Accusation__Output as _clusteros_v1_Accusation__Output } from './clusteros/v1/Accusation.ts';
import type { CancelJobRequest as _clusteros_v1_CancelJobRequest, CancelJobRequest__Output as _clusteros_v1_CancelJobRequest__Output } from './clusteros/v1/CancelJobRequest.ts';
import type { CancelJobResponse as _clusteros_v1_CancelJobResponse, CancelJobResponse__Output as _clusteros_v1_CancelJobResponse__Output } from './clusteros/v1/CancelJobResponse.ts';
import type { DataFolder as _clusteros_v1_DataFolder, DataFolder__Output as _clusteros_v1_DataFolder__Output } from './clusteros/v1/DataFolder.ts';
import type { Disk as _clusteros_v1_Disk, Disk__Output as _clusteros_v1_Disk__Output } from './clusteros/v1/Disk.ts';
import type { GetJobProgressRequest as _clusteros_v1_GetJobProgressRequest, GetJobProgressRequest__Output as _clusteros_v1_GetJobProgressRequest__Output } from './clusteros/v1/GetJobProgressRequest.ts';
import type { GetJobRequest as _clusteros_v1_GetJobRequest, GetJobRequest__Output as _clusteros_v1_GetJobRequest__Output } from './clusteros/v1/GetJobRequest.ts';
import type { GetLoadRequest as _clusteros_v1_GetLoadRequest, GetLoadRequest__Output as _clusteros_v1_GetLoadRequest__Output } from './clusteros/v1/GetLoadRequest.ts';
import type { GetNotebookRouteRequest as _clusteros_v1_GetNotebookRouteRequest, GetNotebookRouteRequest__Output as _clusteros_v1_GetNotebookRouteRequest__Output } from './clusteros/v1/GetNotebookRouteRequest.ts';
import type { GetUsageRequest as _clusteros_v1_GetUsageRequest, GetUsageRequest__Output as _clusteros_v1_GetUsageRequest__Output } from './clusteros/v1/GetUsageRequest.ts';
import type { GetUsageResponse as _clusteros_v1_GetUsageResponse, GetUsageResponse__Output as _clusteros_v1_GetUsageResponse__Output } from './clusteros/v1/GetUsageResponse.ts';
import type { GetWorkloadRequest as _clusteros_v1_GetWorkloadRequest, GetWorkloadRequest__Output as _clusteros_v1_GetWorkloadRequest__Output } from './clusteros/v1/GetWorkloadRequest.ts';
import type { Gpu as _clusteros_v1_Gpu, Gpu__Output as _clusteros_v1_Gpu__Output } from './clusteros/v1/Gpu.ts';
import type { Job as _clusteros_v1_Job, Job__Output as _clusteros_v1_Job__Output } from './clusteros/v1/Job.ts';
import type { JobCount as _clusteros_v1_JobCount, JobCount__Output as _clusteros_v1_JobCount__Output } from './clusteros/v1/JobCount.ts';
import type { JobDetails as _clusteros_v1_JobDetails, JobDetails__Output as _clusteros_v1_JobDetails__Output } from './clusteros/v1/JobDetails.ts';
import type { JobOutput as _clusteros_v1_JobOutput, JobOutput__Output as _clusteros_v1_JobOutput__Output } from './clusteros/v1/JobOutput.ts';
import type { JobPort as _clusteros_v1_JobPort, JobPort__Output as _clusteros_v1_JobPort__Output } from './clusteros/v1/JobPort.ts';
import type { JobPorts as _clusteros_v1_JobPorts, JobPorts__Output as _clusteros_v1_JobPorts__Output } from './clusteros/v1/JobPorts.ts';
import type { JobProgress as _clusteros_v1_JobProgress, JobProgress__Output as _clusteros_v1_JobProgress__Output } from './clusteros/v1/JobProgress.ts';
import type { JobRow as _clusteros_v1_JobRow, JobRow__Output as _clusteros_v1_JobRow__Output } from './clusteros/v1/JobRow.ts';
import type { JobSample as _clusteros_v1_JobSample, JobSample__Output as _clusteros_v1_JobSample__Output } from './clusteros/v1/JobSample.ts';
import type { JobServiceClient as _clusteros_v1_JobServiceClient, JobServiceDefinition as _clusteros_v1_JobServiceDefinition } from './clusteros/v1/JobService.ts';
import type { Link as _clusteros_v1_Link, Link__Output as _clusteros_v1_Link__Output } from './clusteros/v1/Link.ts';
import type { ListJobsRequest as _clusteros_v1_ListJobsRequest, ListJobsRequest__Output as _clusteros_v1_ListJobsRequest__Output } from './clusteros/v1/ListJobsRequest.ts';
import type { ListJobsResponse as _clusteros_v1_ListJobsResponse, ListJobsResponse__Output as _clusteros_v1_ListJobsResponse__Output } from './clusteros/v1/ListJobsResponse.ts';
import type { ListNotebooksRequest as _clusteros_v1_ListNotebooksRequest, ListNotebooksRequest__Output as _clusteros_v1_ListNotebooksRequest__Output } from './clusteros/v1/ListNotebooksRequest.ts';
import type { ListNotebooksResponse as _clusteros_v1_ListNotebooksResponse, ListNotebooksResponse__Output as _clusteros_v1_ListNotebooksResponse__Output } from './clusteros/v1/ListNotebooksResponse.ts';
import type { ListRecoveredJobsRequest as _clusteros_v1_ListRecoveredJobsRequest, ListRecoveredJobsRequest__Output as _clusteros_v1_ListRecoveredJobsRequest__Output } from './clusteros/v1/ListRecoveredJobsRequest.ts';
import type { ListRecoveredJobsResponse as _clusteros_v1_ListRecoveredJobsResponse, ListRecoveredJobsResponse__Output as _clusteros_v1_ListRecoveredJobsResponse__Output } from './clusteros/v1/ListRecoveredJobsResponse.ts';
import type { Load as _clusteros_v1_Load, Load__Output as _clusteros_v1_Load__Output } from './clusteros/v1/Load.ts';
import type { MemberRecord as _clusteros_v1_MemberRecord, MemberRecord__Output as _clusteros_v1_MemberRecord__Output } from './clusteros/v1/MemberRecord.ts';
import type { NodeUse as _clusteros_v1_NodeUse, NodeUse__Output as _clusteros_v1_NodeUse__Output } from './clusteros/v1/NodeUse.ts';
import type { Notebook as _clusteros_v1_Notebook, Notebook__Output as _clusteros_v1_Notebook__Output } from './clusteros/v1/Notebook.ts';
import type { PersonUse as _clusteros_v1_PersonUse, PersonUse__Output as _clusteros_v1_PersonUse__Output } from './clusteros/v1/PersonUse.ts';
import type { Pod as _clusteros_v1_Pod, Pod__Output as _clusteros_v1_Pod__Output } from './clusteros/v1/Pod.ts';
import type { RecoveredJob as _clusteros_v1_RecoveredJob, RecoveredJob__Output as _clusteros_v1_RecoveredJob__Output } from './clusteros/v1/RecoveredJob.ts';
import type { Route as _clusteros_v1_Route, Route__Output as _clusteros_v1_Route__Output } from './clusteros/v1/Route.ts';
import type { ServiceAddresses as _clusteros_v1_ServiceAddresses, ServiceAddresses__Output as _clusteros_v1_ServiceAddresses__Output } from './clusteros/v1/ServiceAddresses.ts';
import type { ServiceReport as _clusteros_v1_ServiceReport, ServiceReport__Output as _clusteros_v1_ServiceReport__Output } from './clusteros/v1/ServiceReport.ts';
import type { StartNotebookRequest as _clusteros_v1_StartNotebookRequest, StartNotebookRequest__Output as _clusteros_v1_StartNotebookRequest__Output } from './clusteros/v1/StartNotebookRequest.ts';
import type { StartNotebookResponse as _clusteros_v1_StartNotebookResponse, StartNotebookResponse__Output as _clusteros_v1_StartNotebookResponse__Output } from './clusteros/v1/StartNotebookResponse.ts';
import type { TaskCount as _clusteros_v1_TaskCount, TaskCount__Output as _clusteros_v1_TaskCount__Output } from './clusteros/v1/TaskCount.ts';
import type { Tunnel as _clusteros_v1_Tunnel, Tunnel__Output as _clusteros_v1_Tunnel__Output } from './clusteros/v1/Tunnel.ts';
import type { Workload as _clusteros_v1_Workload, Workload__Output as _clusteros_v1_Workload__Output } from './clusteros/v1/Workload.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      Accusation: MessageTypeDefinition<_clusteros_v1_Accusation, _clusteros_v1_Accusation__Output>
      CancelJobRequest: MessageTypeDefinition<_clusteros_v1_CancelJobRequest, _clusteros_v1_CancelJobRequest__Output>
      CancelJobResponse: MessageTypeDefinition<_clusteros_v1_CancelJobResponse, _clusteros_v1_CancelJobResponse__Output>
      DataFolder: MessageTypeDefinition<_clusteros_v1_DataFolder, _clusteros_v1_DataFolder__Output>
      Disk: MessageTypeDefinition<_clusteros_v1_Disk, _clusteros_v1_Disk__Output>
      DiskKind: EnumTypeDefinition
      GetJobProgressRequest: MessageTypeDefinition<_clusteros_v1_GetJobProgressRequest, _clusteros_v1_GetJobProgressRequest__Output>
      GetJobRequest: MessageTypeDefinition<_clusteros_v1_GetJobRequest, _clusteros_v1_GetJobRequest__Output>
      GetLoadRequest: MessageTypeDefinition<_clusteros_v1_GetLoadRequest, _clusteros_v1_GetLoadRequest__Output>
      GetNotebookRouteRequest: MessageTypeDefinition<_clusteros_v1_GetNotebookRouteRequest, _clusteros_v1_GetNotebookRouteRequest__Output>
      GetUsageRequest: MessageTypeDefinition<_clusteros_v1_GetUsageRequest, _clusteros_v1_GetUsageRequest__Output>
      GetUsageResponse: MessageTypeDefinition<_clusteros_v1_GetUsageResponse, _clusteros_v1_GetUsageResponse__Output>
      GetWorkloadRequest: MessageTypeDefinition<_clusteros_v1_GetWorkloadRequest, _clusteros_v1_GetWorkloadRequest__Output>
      Gpu: MessageTypeDefinition<_clusteros_v1_Gpu, _clusteros_v1_Gpu__Output>
      GpuHealth: EnumTypeDefinition
      Job: MessageTypeDefinition<_clusteros_v1_Job, _clusteros_v1_Job__Output>
      JobCount: MessageTypeDefinition<_clusteros_v1_JobCount, _clusteros_v1_JobCount__Output>
      JobDetails: MessageTypeDefinition<_clusteros_v1_JobDetails, _clusteros_v1_JobDetails__Output>
      JobOutput: MessageTypeDefinition<_clusteros_v1_JobOutput, _clusteros_v1_JobOutput__Output>
      JobPort: MessageTypeDefinition<_clusteros_v1_JobPort, _clusteros_v1_JobPort__Output>
      JobPorts: MessageTypeDefinition<_clusteros_v1_JobPorts, _clusteros_v1_JobPorts__Output>
      JobProgress: MessageTypeDefinition<_clusteros_v1_JobProgress, _clusteros_v1_JobProgress__Output>
      JobRow: MessageTypeDefinition<_clusteros_v1_JobRow, _clusteros_v1_JobRow__Output>
      JobSample: MessageTypeDefinition<_clusteros_v1_JobSample, _clusteros_v1_JobSample__Output>
      JobService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_JobServiceClient> & { service: _clusteros_v1_JobServiceDefinition }
      KubernetesState: EnumTypeDefinition
      Link: MessageTypeDefinition<_clusteros_v1_Link, _clusteros_v1_Link__Output>
      LinkState: EnumTypeDefinition
      ListJobsRequest: MessageTypeDefinition<_clusteros_v1_ListJobsRequest, _clusteros_v1_ListJobsRequest__Output>
      ListJobsResponse: MessageTypeDefinition<_clusteros_v1_ListJobsResponse, _clusteros_v1_ListJobsResponse__Output>
      ListNotebooksRequest: MessageTypeDefinition<_clusteros_v1_ListNotebooksRequest, _clusteros_v1_ListNotebooksRequest__Output>
      ListNotebooksResponse: MessageTypeDefinition<_clusteros_v1_ListNotebooksResponse, _clusteros_v1_ListNotebooksResponse__Output>
      ListRecoveredJobsRequest: MessageTypeDefinition<_clusteros_v1_ListRecoveredJobsRequest, _clusteros_v1_ListRecoveredJobsRequest__Output>
      ListRecoveredJobsResponse: MessageTypeDefinition<_clusteros_v1_ListRecoveredJobsResponse, _clusteros_v1_ListRecoveredJobsResponse__Output>
      Load: MessageTypeDefinition<_clusteros_v1_Load, _clusteros_v1_Load__Output>
      MemberRecord: MessageTypeDefinition<_clusteros_v1_MemberRecord, _clusteros_v1_MemberRecord__Output>
      NodeUse: MessageTypeDefinition<_clusteros_v1_NodeUse, _clusteros_v1_NodeUse__Output>
      Notebook: MessageTypeDefinition<_clusteros_v1_Notebook, _clusteros_v1_Notebook__Output>
      NotebookState: EnumTypeDefinition
      PersonUse: MessageTypeDefinition<_clusteros_v1_PersonUse, _clusteros_v1_PersonUse__Output>
      Pod: MessageTypeDefinition<_clusteros_v1_Pod, _clusteros_v1_Pod__Output>
      RecoveredJob: MessageTypeDefinition<_clusteros_v1_RecoveredJob, _clusteros_v1_RecoveredJob__Output>
      ReportState: EnumTypeDefinition
      Route: MessageTypeDefinition<_clusteros_v1_Route, _clusteros_v1_Route__Output>
      ServiceAddresses: MessageTypeDefinition<_clusteros_v1_ServiceAddresses, _clusteros_v1_ServiceAddresses__Output>
      ServiceReport: MessageTypeDefinition<_clusteros_v1_ServiceReport, _clusteros_v1_ServiceReport__Output>
      StartNotebookRequest: MessageTypeDefinition<_clusteros_v1_StartNotebookRequest, _clusteros_v1_StartNotebookRequest__Output>
      StartNotebookResponse: MessageTypeDefinition<_clusteros_v1_StartNotebookResponse, _clusteros_v1_StartNotebookResponse__Output>
      TaskCount: MessageTypeDefinition<_clusteros_v1_TaskCount, _clusteros_v1_TaskCount__Output>
      Tunnel: MessageTypeDefinition<_clusteros_v1_Tunnel, _clusteros_v1_Tunnel__Output>
      Workload: MessageTypeDefinition<_clusteros_v1_Workload, _clusteros_v1_Workload__Output>
    }
  }
}

