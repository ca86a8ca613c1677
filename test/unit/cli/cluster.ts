// Replies of a fake agent on atlas, the leader of a cluster with the members atlas, borea, ceres and dione.
import type { Member } from '../../../src/api/gen/clusteros/v1/Member.ts';
import type { ReportState } from '../../../src/api/gen/clusteros/v1/ReportState.ts';
import type { ServicePart } from '../../../src/api/gen/clusteros/v1/ServicePart.ts';
import { version } from '../../../src/api/version.ts';

const second = 1000;
const hour = 3600 * second;
export const nowMs = Date.parse('2026-11-23T12:00:00Z');

const names = ['atlas', 'borea', 'ceres', 'dione'] as const;
export const idOf = (name: (typeof names)[number]) => `0${'abcd'[names.indexOf(name)]}`.repeat(16);

export function report(service: string, role: string, state: ReportState = 'ready', detail = '') {
  const failed = state === 'failing';
  const [step, reason] = failed ? ['start-slurmd', 'config-differs'] : ['', ''];
  return { service, role, token: 21, state, detail, step, reason };
}

export function member(name: (typeof names)[number], more: Member = {}) {
  const number = names.indexOf(name) + 1;
  return {
    id: idOf(name),
    name,
    state: 'alive',
    role: number === 1 ? 'leader' : 'voter',
    address: `100.64.0.${number}:7443`,
    epoch: 2,
    incarnation: number,
    version: '1.4.0',
    rttMs: number === 1 ? 0 : 1.25,
    seenMs: 0,
    admitted: true,
    services: [report('slurm', 'worker'), report('k3s', 'agent')],
    ...more,
  };
}

export function operation(id: number, member: string, outcome: 'running' | 'done' | 'failed', more = {}) {
  const openedAtMs = nowMs - 300 * second + id * second;
  const detail = outcome === 'failed' ? 'munged is not installed: run "apt install munge"' : '';
  return {
    id,
    kind: 'join',
    service: 'slurm',
    role: 'worker',
    member,
    outcome,
    token: id,
    openedAtMs,
    reason: outcome === 'failed' ? 'munge-missing' : '',
    closedAtMs: outcome === 'running' ? 0 : openedAtMs + 95 * second,
    steps: [
      { name: 'write-config', state: 'done' },
      { name: 'start-slurmd', state: outcome, detail },
    ],
    ...more,
  };
}

export function event(ageMs: number, event: string, member: string, message: string, fields = {}) {
  return { atMs: nowMs - ageMs, event, member, message, fields };
}

const votes = { voters: 3, votersAnswering: 3, quorum: 2 };

/** The replies to all requests that change nothing, in a healthy cluster without dione. */
export function healthy() {
  const leader = { id: idOf('atlas'), name: 'atlas', address: '100.64.0.1:7443', term: 7 };
  return {
    getVersion: { version, node: process.version, protocol: 2 },
    getStatus: {
      id: idOf('atlas'),
      name: 'atlas',
      address: '100.64.0.1:7443',
      version: '1.4.0',
      clusterId: 'c1',
      clusterName: 'lab',
      uptimeMs: 76 * hour,
      ...votes,
    } as Record<string, unknown>,
    listMembers: {
      members: [member('atlas'), member('borea', { seenMs: 400 }), member('ceres', { seenMs: 1999 })],
      leader: 'atlas',
      term: 7,
      ...votes,
    },
    getLeader: { ...leader, sinceMs: 76 * hour, confirmed: true } as unknown,
    checkReports: { generation: 30 } as unknown,
    listOperations: { operations: [operation(21, 'atlas', 'done')] },
    streamEvents: [
      event(2 * hour, 'leader.elected', 'atlas', 'atlas was elected leader in term 7', { term: '7' }),
      event(9 * second, 'member.suspected', 'ceres', 'ceres is not responding', { accusers: '2' }),
    ],
    getWorkload: {
      jobs: [
        {
          id: '17',
          name: 'train',
          user: 'ada',
          state: 'RUNNING',
          nodes: 'atlas',
          cores: 2,
          gpus: 1,
          startedAtMs: nowMs - hour,
          limitAtMs: nowMs + 3 * hour,
        },
        {
          id: '18_[1-4]',
          name: 'sweep',
          user: 'bob',
          state: 'PENDING',
          reason: 'AssocGrpGRES',
          note: "its owner's limit on GPUs is reached",
          cores: 8,
          submittedAtMs: nowMs - 9 * second,
        },
      ],
      jobCounts: [
        { state: 'RUNNING', count: 1 },
        { state: 'PENDING', count: 4 },
      ],
      nodes: [
        { member: 'atlas', load: 1.25, memoryAvailableMib: 2048, coresAllocated: 2, pods: ['default/web'] },
      ],
    },
  };
}

/** A cluster in which ceres does not respond, dione has left and SLURM fails on borea. */
export function ailing() {
  const replies = healthy();
  const failing = report('slurm', 'worker', 'failing', 'slurmd exited: see "journalctl -u slurmd"');
  replies.listMembers.members = [
    member('atlas', { services: [report('slurm', 'controller'), report('k3s', 'server')] }),
    member('borea', {
      seenMs: 2000,
      services: [failing, report('slurm', 'submit'), report('k3s', 'server')],
    }),
    member('ceres', { state: 'suspect', seenMs: 9 * second }),
    member('dione', {
      state: 'left',
      role: 'observer',
      version: '1.3.2',
      seenMs: 2 * hour,
      rttMs: 0,
      services: [],
    }),
  ];
  replies.listMembers.votersAnswering = 2;
  Object.assign(replies.getStatus, { votersAnswering: 2, operationsRunning: 1, operationsFailed: 1 });
  replies.listOperations.operations = [
    operation(21, 'atlas', 'done'),
    operation(22, 'borea', 'failed'),
    operation(23, 'ceres', 'running'),
  ];
  return replies;
}

/** The role of a member, for `clusterctl service show`. */
export function part(member: string, report: ServicePart['report'], more: ServicePart = {}): ServicePart {
  return { member, report: report ?? null, memberState: 'alive', ...more };
}

/** A healthy cluster with three Kubernetes servers. atlas is the coordinator and has the newest datastore. */
export function kubernetes() {
  const replies = healthy();
  replies.listMembers.members = (['atlas', 'borea', 'ceres'] as const).map(name =>
    member(name, {
      services: [...(name === 'atlas' ? [report('k3s', 'coordinator')] : []), report('k3s', 'server')],
    }),
  );
  const parts = replies.listMembers.members.flatMap(({ name, services }) =>
    services.map(each => part(name, each, { holds: each.role === 'coordinator' })),
  );
  const datastore = (member: string, term: number, index: number, ageS: number, running = true) => ({
    member,
    running,
    term,
    index,
    changedAtMs: nowMs - ageS * second,
  });
  const snapshots = [
    { name: 'etcd-snapshot-borea-1764040000', member: 'borea', atMs: nowMs - hour, bytes: 3_500_000 },
    { name: 'before-upgrade-atlas-1764000000', member: 'atlas', atMs: nowMs - 2 * hour, bytes: 3_400_000 },
  ];
  const datastores = [
    datastore('atlas', 4, 900, 5),
    datastore('ceres', 4, 700, 60),
    datastore('borea', 3, 800, 300, false),
  ];
  return {
    ...replies,
    getService: { service: 'k3s', parts },
    listSnapshots: { snapshots, servers: 3 },
    listDatastores: { datastores, servers: 3 },
  };
}
