// Original file: proto/clusteros/v1/job.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CancelJobRequest as _clusteros_v1_CancelJobRequest, CancelJobRequest__Output as _clusteros_v1_CancelJobRequest__Output } from '../../clusteros/v1/CancelJobRequest.ts';
import type { CancelJobResponse as _clusteros_v1_CancelJobResponse, CancelJobResponse__Output as _clusteros_v1_CancelJobResponse__Output } from '../../clusteros/v1/CancelJobResponse.ts';
import type { GetJobProgressRequest as _clusteros_v1_GetJobProgressRequest, GetJobProgressRequest__Output as _clusteros_v1_GetJobProgressRequest__Output } from '../../clusteros/v1/GetJobProgressRequest.ts';
import type { GetJobRequest as _clusteros_v1_GetJobRequest, GetJobRequest__Output as _clusteros_v1_GetJobRequest__Output } from '../../clusteros/v1/GetJobRequest.ts';
import type { GetLoadRequest as _clusteros_v1_GetLoadRequest, GetLoadRequest__Output as _clusteros_v1_GetLoadRequest__Output } from '../../clusteros/v1/GetLoadRequest.ts';
import type { GetNotebookRouteRequest as _clusteros_v1_GetNotebookRouteRequest, GetNotebookRouteRequest__Output as _clusteros_v1_GetNotebookRouteRequest__Output } from '../../clusteros/v1/GetNotebookRouteRequest.ts';
import type { GetUsageRequest as _clusteros_v1_GetUsageRequest, GetUsageRequest__Output as _clusteros_v1_GetUsageRequest__Output } from '../../clusteros/v1/GetUsageRequest.ts';
import type { GetUsageResponse as _clusteros_v1_GetUsageResponse, GetUsageResponse__Output as _clusteros_v1_GetUsageResponse__Output } from '../../clusteros/v1/GetUsageResponse.ts';
import type { GetWorkloadRequest as _clusteros_v1_GetWorkloadRequest, GetWorkloadRequest__Output as _clusteros_v1_GetWorkloadRequest__Output } from '../../clusteros/v1/GetWorkloadRequest.ts';
import type { JobDetails as _clusteros_v1_JobDetails, JobDetails__Output as _clusteros_v1_JobDetails__Output } from '../../clusteros/v1/JobDetails.ts';
import type { JobProgress as _clusteros_v1_JobProgress, JobProgress__Output as _clusteros_v1_JobProgress__Output } from '../../clusteros/v1/JobProgress.ts';
import type { ListJobsRequest as _clusteros_v1_ListJobsRequest, ListJobsRequest__Output as _clusteros_v1_ListJobsRequest__Output } from '../../clusteros/v1/ListJobsRequest.ts';
import type { ListJobsResponse as _clusteros_v1_ListJobsResponse, ListJobsResponse__Output as _clusteros_v1_ListJobsResponse__Output } from '../../clusteros/v1/ListJobsResponse.ts';
import type { ListNotebooksRequest as _clusteros_v1_ListNotebooksRequest, ListNotebooksRequest__Output as _clusteros_v1_ListNotebooksRequest__Output } from '../../clusteros/v1/ListNotebooksRequest.ts';
import type { ListNotebooksResponse as _clusteros_v1_ListNotebooksResponse, ListNotebooksResponse__Output as _clusteros_v1_ListNotebooksResponse__Output } from '../../clusteros/v1/ListNotebooksResponse.ts';
import type { ListRecoveredJobsRequest as _clusteros_v1_ListRecoveredJobsRequest, ListRecoveredJobsRequest__Output as _clusteros_v1_ListRecoveredJobsRequest__Output } from '../../clusteros/v1/ListRecoveredJobsRequest.ts';
import type { ListRecoveredJobsResponse as _clusteros_v1_ListRecoveredJobsResponse, ListRecoveredJobsResponse__Output as _clusteros_v1_ListRecoveredJobsResponse__Output } from '../../clusteros/v1/ListRecoveredJobsResponse.ts';
import type { Load as _clusteros_v1_Load, Load__Output as _clusteros_v1_Load__Output } from '../../clusteros/v1/Load.ts';
import type { Route as _clusteros_v1_Route, Route__Output as _clusteros_v1_Route__Output } from '../../clusteros/v1/Route.ts';
import type { StartNotebookRequest as _clusteros_v1_StartNotebookRequest, StartNotebookRequest__Output as _clusteros_v1_StartNotebookRequest__Output } from '../../clusteros/v1/StartNotebookRequest.ts';
import type { StartNotebookResponse as _clusteros_v1_StartNotebookResponse, StartNotebookResponse__Output as _clusteros_v1_StartNotebookResponse__Output } from '../../clusteros/v1/StartNotebookResponse.ts';
import type { Workload as _clusteros_v1_Workload, Workload__Output as _clusteros_v1_Workload__Output } from '../../clusteros/v1/Workload.ts';

export interface JobServiceClient extends grpc.Client {
  CancelJob(argument: _clusteros_v1_CancelJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _clusteros_v1_CancelJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _clusteros_v1_CancelJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  CancelJob(argument: _clusteros_v1_CancelJobRequest, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _clusteros_v1_CancelJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _clusteros_v1_CancelJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _clusteros_v1_CancelJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  cancelJob(argument: _clusteros_v1_CancelJobRequest, callback: grpc.requestCallback<_clusteros_v1_CancelJobResponse__Output>): grpc.ClientUnaryCall;
  
  GetJob(argument: _clusteros_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _clusteros_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _clusteros_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  GetJob(argument: _clusteros_v1_GetJobRequest, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  getJob(argument: _clusteros_v1_GetJobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  getJob(argument: _clusteros_v1_GetJobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  getJob(argument: _clusteros_v1_GetJobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  getJob(argument: _clusteros_v1_GetJobRequest, callback: grpc.requestCallback<_clusteros_v1_JobDetails__Output>): grpc.ClientUnaryCall;
  
  GetJobProgress(argument: _clusteros_v1_GetJobProgressRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  GetJobProgress(argument: _clusteros_v1_GetJobProgressRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  GetJobProgress(argument: _clusteros_v1_GetJobProgressRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  GetJobProgress(argument: _clusteros_v1_GetJobProgressRequest, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  getJobProgress(argument: _clusteros_v1_GetJobProgressRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  getJobProgress(argument: _clusteros_v1_GetJobProgressRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  getJobProgress(argument: _clusteros_v1_GetJobProgressRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  getJobProgress(argument: _clusteros_v1_GetJobProgressRequest, callback: grpc.requestCallback<_clusteros_v1_JobProgress__Output>): grpc.ClientUnaryCall;
  
  GetLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  GetLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  GetLoad(argument: _clusteros_v1_GetLoadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  GetLoad(argument: _clusteros_v1_GetLoadRequest, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  
  GetNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  GetNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  GetNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  GetNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  getNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  getNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  getNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  getNotebookRoute(argument: _clusteros_v1_GetNotebookRouteRequest, callback: grpc.requestCallback<_clusteros_v1_Route__Output>): grpc.ClientUnaryCall;
  
  GetUsage(argument: _clusteros_v1_GetUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  GetUsage(argument: _clusteros_v1_GetUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  GetUsage(argument: _clusteros_v1_GetUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  GetUsage(argument: _clusteros_v1_GetUsageRequest, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  getUsage(argument: _clusteros_v1_GetUsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  getUsage(argument: _clusteros_v1_GetUsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  getUsage(argument: _clusteros_v1_GetUsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  getUsage(argument: _clusteros_v1_GetUsageRequest, callback: grpc.requestCallback<_clusteros_v1_GetUsageResponse__Output>): grpc.ClientUnaryCall;
  
  GetWorkload(argument: _clusteros_v1_GetWorkloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  GetWorkload(argument: _clusteros_v1_GetWorkloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  GetWorkload(argument: _clusteros_v1_GetWorkloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  GetWorkload(argument: _clusteros_v1_GetWorkloadRequest, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  getWorkload(argument: _clusteros_v1_GetWorkloadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  getWorkload(argument: _clusteros_v1_GetWorkloadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  getWorkload(argument: _clusteros_v1_GetWorkloadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  getWorkload(argument: _clusteros_v1_GetWorkloadRequest, callback: grpc.requestCallback<_clusteros_v1_Workload__Output>): grpc.ClientUnaryCall;
  
  ListJobs(argument: _clusteros_v1_ListJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _clusteros_v1_ListJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _clusteros_v1_ListJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  ListJobs(argument: _clusteros_v1_ListJobsRequest, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _clusteros_v1_ListJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _clusteros_v1_ListJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _clusteros_v1_ListJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  listJobs(argument: _clusteros_v1_ListJobsRequest, callback: grpc.requestCallback<_clusteros_v1_ListJobsResponse__Output>): grpc.ClientUnaryCall;
  
  ListNotebooks(argument: _clusteros_v1_ListNotebooksRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  ListNotebooks(argument: _clusteros_v1_ListNotebooksRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  ListNotebooks(argument: _clusteros_v1_ListNotebooksRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  ListNotebooks(argument: _clusteros_v1_ListNotebooksRequest, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  listNotebooks(argument: _clusteros_v1_ListNotebooksRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  listNotebooks(argument: _clusteros_v1_ListNotebooksRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  listNotebooks(argument: _clusteros_v1_ListNotebooksRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  listNotebooks(argument: _clusteros_v1_ListNotebooksRequest, callback: grpc.requestCallback<_clusteros_v1_ListNotebooksResponse__Output>): grpc.ClientUnaryCall;
  
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  
  StartNotebook(argument: _clusteros_v1_StartNotebookRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  StartNotebook(argument: _clusteros_v1_StartNotebookRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  StartNotebook(argument: _clusteros_v1_StartNotebookRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  StartNotebook(argument: _clusteros_v1_StartNotebookRequest, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  startNotebook(argument: _clusteros_v1_StartNotebookRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  startNotebook(argument: _clusteros_v1_StartNotebookRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  startNotebook(argument: _clusteros_v1_StartNotebookRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  startNotebook(argument: _clusteros_v1_StartNotebookRequest, callback: grpc.requestCallback<_clusteros_v1_StartNotebookResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface JobServiceHandlers extends grpc.UntypedServiceImplementation {
  CancelJob: grpc.handleUnaryCall<_clusteros_v1_CancelJobRequest__Output, _clusteros_v1_CancelJobResponse>;
  
  GetJob: grpc.handleUnaryCall<_clusteros_v1_GetJobRequest__Output, _clusteros_v1_JobDetails>;
  
  GetJobProgress: grpc.handleUnaryCall<_clusteros_v1_GetJobProgressRequest__Output, _clusteros_v1_JobProgress>;
  
  GetLoad: grpc.handleUnaryCall<_clusteros_v1_GetLoadRequest__Output, _clusteros_v1_Load>;
  
  GetNotebookRoute: grpc.handleUnaryCall<_clusteros_v1_GetNotebookRouteRequest__Output, _clusteros_v1_Route>;
  
  GetUsage: grpc.handleUnaryCall<_clusteros_v1_GetUsageRequest__Output, _clusteros_v1_GetUsageResponse>;
  
  GetWorkload: grpc.handleUnaryCall<_clusteros_v1_GetWorkloadRequest__Output, _clusteros_v1_Workload>;
  
  ListJobs: grpc.handleUnaryCall<_clusteros_v1_ListJobsRequest__Output, _clusteros_v1_ListJobsResponse>;
  
  ListNotebooks: grpc.handleUnaryCall<_clusteros_v1_ListNotebooksRequest__Output, _clusteros_v1_ListNotebooksResponse>;
  
  ListRecoveredJobs: grpc.handleUnaryCall<_clusteros_v1_ListRecoveredJobsRequest__Output, _clusteros_v1_ListRecoveredJobsResponse>;
  
  StartNotebook: grpc.handleUnaryCall<_clusteros_v1_StartNotebookRequest__Output, _clusteros_v1_StartNotebookResponse>;
  
}

export interface JobServiceDefinition extends grpc.ServiceDefinition {
  CancelJob: MethodDefinition<_clusteros_v1_CancelJobRequest, _clusteros_v1_CancelJobResponse, _clusteros_v1_CancelJobRequest__Output, _clusteros_v1_CancelJobResponse__Output>
  GetJob: MethodDefinition<_clusteros_v1_GetJobRequest, _clusteros_v1_JobDetails, _clusteros_v1_GetJobRequest__Output, _clusteros_v1_JobDetails__Output>
  GetJobProgress: MethodDefinition<_clusteros_v1_GetJobProgressRequest, _clusteros_v1_JobProgress, _clusteros_v1_GetJobProgressRequest__Output, _clusteros_v1_JobProgress__Output>
  GetLoad: MethodDefinition<_clusteros_v1_GetLoadRequest, _clusteros_v1_Load, _clusteros_v1_GetLoadRequest__Output, _clusteros_v1_Load__Output>
  GetNotebookRoute: MethodDefinition<_clusteros_v1_GetNotebookRouteRequest, _clusteros_v1_Route, _clusteros_v1_GetNotebookRouteRequest__Output, _clusteros_v1_Route__Output>
  GetUsage: MethodDefinition<_clusteros_v1_GetUsageRequest, _clusteros_v1_GetUsageResponse, _clusteros_v1_GetUsageRequest__Output, _clusteros_v1_GetUsageResponse__Output>
  GetWorkload: MethodDefinition<_clusteros_v1_GetWorkloadRequest, _clusteros_v1_Workload, _clusteros_v1_GetWorkloadRequest__Output, _clusteros_v1_Workload__Output>
  ListJobs: MethodDefinition<_clusteros_v1_ListJobsRequest, _clusteros_v1_ListJobsResponse, _clusteros_v1_ListJobsRequest__Output, _clusteros_v1_ListJobsResponse__Output>
  ListNotebooks: MethodDefinition<_clusteros_v1_ListNotebooksRequest, _clusteros_v1_ListNotebooksResponse, _clusteros_v1_ListNotebooksRequest__Output, _clusteros_v1_ListNotebooksResponse__Output>
  ListRecoveredJobs: MethodDefinition<_clusteros_v1_ListRecoveredJobsRequest, _clusteros_v1_ListRecoveredJobsResponse, _clusteros_v1_ListRecoveredJobsRequest__Output, _clusteros_v1_ListRecoveredJobsResponse__Output>
  StartNotebook: MethodDefinition<_clusteros_v1_StartNotebookRequest, _clusteros_v1_StartNotebookResponse, _clusteros_v1_StartNotebookRequest__Output, _clusteros_v1_StartNotebookResponse__Output>
}
