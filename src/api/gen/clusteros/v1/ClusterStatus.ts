// Original file: proto/clusteros/v1/cluster.proto

import type { VotingRole as _clusteros_v1_VotingRole, VotingRole__Output as _clusteros_v1_VotingRole__Output } from '../../clusteros/v1/VotingRole.ts';
import type { UpgradeStatus as _clusteros_v1_UpgradeStatus, UpgradeStatus__Output as _clusteros_v1_UpgradeStatus__Output } from '../../clusteros/v1/UpgradeStatus.ts';
import type { Long } from '@grpc/proto-loader';

export interface ClusterStatus {
  'id'?: (string);
  'name'?: (string);
  'address'?: (string);
  'version'?: (string);
  'clusterId'?: (string);
  'clusterName'?: (string);
  'epoch'?: (number | string | Long);
  'uptimeMs'?: (number | string | Long);
  'role'?: (_clusteros_v1_VotingRole);
  'term'?: (number | string | Long);
  'leader'?: (string);
  'leaderSinceMs'?: (number | string | Long);
  'voters'?: (number);
  'votersAnswering'?: (number);
  'quorum'?: (number);
  'logIndex'?: (number | string | Long);
  'appliedIndex'?: (number | string | Long);
  'inputsDropped'?: (number | string | Long);
  'operationsRunning'?: (number);
  'operationsFailed'?: (number);
  'waitingFor'?: (string);
  'decisionsDue'?: (number);
  'otherClusters'?: readonly (string)[];
  'upgrade'?: (_clusteros_v1_UpgradeStatus | null);
}

export interface ClusterStatus__Output {
  'id': (string);
  'name': (string);
  'address': (string);
  'version': (string);
  'clusterId': (string);
  'clusterName': (string);
  'epoch': (number);
  'uptimeMs': (number);
  'role': (_clusteros_v1_VotingRole__Output);
  'term': (number);
  'leader': (string);
  'leaderSinceMs': (number);
  'voters': (number);
  'votersAnswering': (number);
  'quorum': (number);
  'logIndex': (number);
  'appliedIndex': (number);
  'inputsDropped': (number);
  'operationsRunning': (number);
  'operationsFailed': (number);
  'waitingFor': (string);
  'decisionsDue': (number);
  'otherClusters': (string)[];
  'upgrade': (_clusteros_v1_UpgradeStatus__Output | null);
}
