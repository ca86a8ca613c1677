// Sample values for the Kubernetes tests. Each function returns a typical value with the given changes.

import type { KubeNode, KubePod } from '../../../../src/integrations/k3s/api/kube-client.ts';
import type { OperationView } from '../../../../src/model/operations.ts';
import type { ClusterView, ViewNode } from '../../../../src/model/view.ts';
import { clusterView, viewNode } from '../../model/views.ts';

/** At cluster version 2, which Kubernetes needs. */
export const viewWith = (change: Partial<ClusterView>): ClusterView =>
  clusterView({ clusterVersion: 2, self: { id: 'a', name: 'a', ip: '100.64.0.1' }, nodes: [], ...change });

export const memberWith = (change: Partial<ViewNode> = {}): ViewNode =>
  viewNode({ id: 'id-1', name: 'atlas', capabilities: ['k3s-node'], ...change });

/** A running operation in which an agent leaves its role. */
export const leaveWith = (change: Partial<OperationView> = {}): OperationView => ({
  id: 30,
  kind: 'leave',
  service: 'k3s',
  role: 'agent',
  node: 'id-1',
  token: 20,
  steps: [],
  outcome: 'running',
  reason: '',
  ...change,
});

export const kubeNodeWith = (change: Partial<KubeNode> = {}): KubeNode => ({
  name: 'atlas',
  labels: { 'clusteros.io/member': 'id-1' },
  annotations: {},
  taints: [],
  unschedulable: false,
  ready: true,
  why: '',
  pressures: [],
  leaseAgeMs: 5000,
  ...change,
});

export const podWith = (name: string, change: Partial<KubePod> = {}): KubePod => ({
  namespace: 'default',
  name,
  uid: name,
  kind: 'bare',
  leaving: false,
  ...change,
});
