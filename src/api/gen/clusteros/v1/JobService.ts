// Original file: proto/clusteros/v1/job.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CancelJobRequest as _clusteros_v1_CancelJobRequest, CancelJobRequest__Output as _clusteros_v1_CancelJobRequest__Output } from '../../clusteros/v1/CancelJobRequest.ts';
import type { CancelJobResponse as _clusteros_v1_CancelJobResponse, CancelJobResponse__Output as _clusteros_v1_CancelJobResponse__Output } from '../../clusteros/v1/CancelJobResponse.ts';
import type { GetJobRequest as _clusteros_v1_GetJobRequest, GetJobRequest__Output as _clusteros_v1_GetJobRequest__Output } from '../../clusteros/v1/GetJobRequest.ts';
import type { GetLoadRequest as _clusteros_v1_GetLoadRequest, GetLoadRequest__Output as _clusteros_v1_GetLoadRequest__Output } from '../../clusteros/v1/GetLoadRequest.ts';
import type { GetUsageRequest as _clusteros_v1_GetUsageRequest, GetUsageRequest__Output as _clusteros_v1_GetUsageRequest__Output } from '../../clusteros/v1/GetUsageRequest.ts';
import type { GetUsageResponse as _clusteros_v1_GetUsageResponse, GetUsageResponse__Output as _clusteros_v1_GetUsageResponse__Output } from '../../clusteros/v1/GetUsageResponse.ts';
import type { GetWorkloadRequest as _clusteros_v1_GetWorkloadRequest, GetWorkloadRequest__Output as _clusteros_v1_GetWorkloadRequest__Output } from '../../clusteros/v1/GetWorkloadRequest.ts';
import type { JobDetails as _clusteros_v1_JobDetails, JobDetails__Output as _clusteros_v1_JobDetails__Output } from '../../clusteros/v1/JobDetails.ts';
import type { ListJobsRequest as _clusteros_v1_ListJobsRequest, ListJobsRequest__Output as _clusteros_v1_ListJobsRequest__Output } from '../../clusteros/v1/ListJobsRequest.ts';
import type { ListJobsResponse as _clusteros_v1_ListJobsResponse, ListJobsResponse__Output as _clusteros_v1_ListJobsResponse__Output } from '../../clusteros/v1/ListJobsResponse.ts';
import type { ListRecoveredJobsRequest as _clusteros_v1_ListRecoveredJobsRequest, ListRecoveredJobsRequest__Output as _clusteros_v1_ListRecoveredJobsRequest__Output } from '../../clusteros/v1/ListRecoveredJobsRequest.ts';
import type { ListRecoveredJobsResponse as _clusteros_v1_ListRecoveredJobsResponse, ListRecoveredJobsResponse__Output as _clusteros_v1_ListRecoveredJobsResponse__Output } from '../../clusteros/v1/ListRecoveredJobsResponse.ts';
import type { Load as _clusteros_v1_Load, Load__Output as _clusteros_v1_Load__Output } from '../../clusteros/v1/Load.ts';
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
  
  GetLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  GetLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  GetLoad(argument: _clusteros_v1_GetLoadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  GetLoad(argument: _clusteros_v1_GetLoadRequest, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  getLoad(argument: _clusteros_v1_GetLoadRequest, callback: grpc.requestCallback<_clusteros_v1_Load__Output>): grpc.ClientUnaryCall;
  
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
  
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  ListRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  listRecoveredJobs(argument: _clusteros_v1_ListRecoveredJobsRequest, callback: grpc.requestCallback<_clusteros_v1_ListRecoveredJobsResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface JobServiceHandlers extends grpc.UntypedServiceImplementation {
  CancelJob: grpc.handleUnaryCall<_clusteros_v1_CancelJobRequest__Output, _clusteros_v1_CancelJobResponse>;
  
  GetJob: grpc.handleUnaryCall<_clusteros_v1_GetJobRequest__Output, _clusteros_v1_JobDetails>;
  
  GetLoad: grpc.handleUnaryCall<_clusteros_v1_GetLoadRequest__Output, _clusteros_v1_Load>;
  
  GetUsage: grpc.handleUnaryCall<_clusteros_v1_GetUsageRequest__Output, _clusteros_v1_GetUsageResponse>;
  
  GetWorkload: grpc.handleUnaryCall<_clusteros_v1_GetWorkloadRequest__Output, _clusteros_v1_Workload>;
  
  ListJobs: grpc.handleUnaryCall<_clusteros_v1_ListJobsRequest__Output, _clusteros_v1_ListJobsResponse>;
  
  ListRecoveredJobs: grpc.handleUnaryCall<_clusteros_v1_ListRecoveredJobsRequest__Output, _clusteros_v1_ListRecoveredJobsResponse>;
  
}

export interface JobServiceDefinition extends grpc.ServiceDefinition {
  CancelJob: MethodDefinition<_clusteros_v1_CancelJobRequest, _clusteros_v1_CancelJobResponse, _clusteros_v1_CancelJobRequest__Output, _clusteros_v1_CancelJobResponse__Output>
  GetJob: MethodDefinition<_clusteros_v1_GetJobRequest, _clusteros_v1_JobDetails, _clusteros_v1_GetJobRequest__Output, _clusteros_v1_JobDetails__Output>
  GetLoad: MethodDefinition<_clusteros_v1_GetLoadRequest, _clusteros_v1_Load, _clusteros_v1_GetLoadRequest__Output, _clusteros_v1_Load__Output>
  GetUsage: MethodDefinition<_clusteros_v1_GetUsageRequest, _clusteros_v1_GetUsageResponse, _clusteros_v1_GetUsageRequest__Output, _clusteros_v1_GetUsageResponse__Output>
  GetWorkload: MethodDefinition<_clusteros_v1_GetWorkloadRequest, _clusteros_v1_Workload, _clusteros_v1_GetWorkloadRequest__Output, _clusteros_v1_Workload__Output>
  ListJobs: MethodDefinition<_clusteros_v1_ListJobsRequest, _clusteros_v1_ListJobsResponse, _clusteros_v1_ListJobsRequest__Output, _clusteros_v1_ListJobsResponse__Output>
  ListRecoveredJobs: MethodDefinition<_clusteros_v1_ListRecoveredJobsRequest, _clusteros_v1_ListRecoveredJobsResponse, _clusteros_v1_ListRecoveredJobsRequest__Output, _clusteros_v1_ListRecoveredJobsResponse__Output>
}
