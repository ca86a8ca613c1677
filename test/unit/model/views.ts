// Builds cluster views for tests.

import type { Problem } from '../../../src/model/problems/catalogue.ts';
import { sentenceOf } from '../../../src/model/problems/catalogue.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import { faultOf, reportText } from '../../../src/model/report.ts';
import type { Drain } from '../../../src/model/state/cluster-state.ts';
import { emptyStorage, type Storage } from '../../../src/model/state/storage.ts';
import type { Clocks } from '../../../src/model/time.ts';
import type { ClusterView, RoleLeaseView, ViewNode } from '../../../src/model/view.ts';

/** This node may act in its exclusive roles, and the previous holder has certainly stopped. */
export const openLease: RoleLeaseView = {
  leftMs: () => 1000,
  stands: () => true,
  knownForMs: () => 60_000,
  hasReleased: () => false,
};

/** A voter that is alive. */
export function viewNode(change: Partial<ViewNode> & Pick<ViewNode, 'id'>): ViewNode {
  const { name = change.id, ip = '100.64.0.1' } = change;
  return {
    name,
    admittedAt: 1,
    ip,
    address: `${ip}:7443`,
    standing: 'voter',
    state: 'alive',
    // By default, an absent member has been away for long.
    awayMs: change.state === 'dead' || change.state === 'left' ? 3_600_000 : 0,
    capabilities: [],
    facts: {},
    tags: {},
    reports: [],
    ...change,
  };
}

/** Both clocks at the same time, without a jump. */
export const clocksAt = (timeMs: number): Clocks => ({ nowMs: timeMs, wallMs: timeMs, clockJumpMs: () => 0 });

/** A cluster without assignments, settings or secrets. */
export function clusterView(change: Partial<ClusterView> & Pick<ClusterView, 'self' | 'nodes'>): ClusterView {
  return {
    clusterId: 'c',
    formerClusters: [],
    forgotten: {},
    clusterName: 'lab',
    clusterVersion: 1,
    assignments: [],
    storage: emptyStorage,
    operations: [],
    runs: [],
    serviceRecords: [],
    settings: {},
    ...clocksAt(change.wallMs ?? 0),
    isCurrent: true,
    secretNames: [],
    roleLease: openLease,
    secret: () => undefined,
    secretId: () => '',
    ...change,
  };
}

const usualCopy = { stamp: 0, isSynchronous: true, hasFiles: true };

/** A volume of 4 GiB with the current copies 1 and 2 on the system disks of these members. */
export const storageOn = (server: string, standby?: string): Storage => ({
  version: 3,
  disks: [],
  volume: {
    name: 'c-0',
    sizeGib: 4,
    isNew: false,
    server: { node: server, disk: '', id: 1, deviceIndex: 0, ...usualCopy },
    ...(standby && { standby: { node: standby, disk: '', id: 2, deviceIndex: 1, ...usualCopy } }),
    isStandbyCurrent: standby !== undefined,
    isStandbyHeld: false,
    replaced: [],
    kept: [],
    comparedAtMs: 1,
    comparedGib: 0,
  },
});

/** An operator's drain, as the state has it. */
export const operatorDrain = (reason: string, requeueAtMs = 0): Drain => ({
  id: 1,
  phase: 'draining',
  reason,
  reasons: { operator: reason },
  requeueAtMs,
});

/** The sentence of a problem; empty if there is none. */
export const said = (problem: Problem | undefined): string => (problem ? sentenceOf(problem) : '');

/** A report as the API shows it. */
export const shown = (report: ServiceReport) => ({
  state: report.state,
  reason: faultOf(report) ?? '',
  detail: reportText(report),
});
