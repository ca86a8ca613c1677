// Original file: proto/clusteros/v1/job.proto

import type { Job as _clusteros_v1_Job, Job__Output as _clusteros_v1_Job__Output } from '../../clusteros/v1/Job.ts';
import type { NodeUse as _clusteros_v1_NodeUse, NodeUse__Output as _clusteros_v1_NodeUse__Output } from '../../clusteros/v1/NodeUse.ts';
import type { JobCount as _clusteros_v1_JobCount, JobCount__Output as _clusteros_v1_JobCount__Output } from '../../clusteros/v1/JobCount.ts';
import type { Pod as _clusteros_v1_Pod, Pod__Output as _clusteros_v1_Pod__Output } from '../../clusteros/v1/Pod.ts';
import type { ServiceAddresses as _clusteros_v1_ServiceAddresses, ServiceAddresses__Output as _clusteros_v1_ServiceAddresses__Output } from '../../clusteros/v1/ServiceAddresses.ts';
import type { DataFolder as _clusteros_v1_DataFolder, DataFolder__Output as _clusteros_v1_DataFolder__Output } from '../../clusteros/v1/DataFolder.ts';
import type { Long } from '@grpc/proto-loader';

export interface Workload {
  'jobs'?: readonly (_clusteros_v1_Job)[];
  'nodes'?: readonly (_clusteros_v1_NodeUse)[];
  'problems'?: readonly (string)[];
  'jobCounts'?: readonly (_clusteros_v1_JobCount)[];
  'waitingSinceMs'?: (number | string | Long);
  'isShortened'?: (boolean);
  'pods'?: readonly (_clusteros_v1_Pod)[];
  'podServices'?: readonly (_clusteros_v1_ServiceAddresses)[];
  'dataFolders'?: readonly (_clusteros_v1_DataFolder)[];
}

export interface Workload__Output {
  'jobs': (_clusteros_v1_Job__Output)[];
  'nodes': (_clusteros_v1_NodeUse__Output)[];
  'problems': (string)[];
  'jobCounts': (_clusteros_v1_JobCount__Output)[];
  'waitingSinceMs': (number);
  'isShortened': (boolean);
  'pods': (_clusteros_v1_Pod__Output)[];
  'podServices': (_clusteros_v1_ServiceAddresses__Output)[];
  'dataFolders': (_clusteros_v1_DataFolder__Output)[];
}
