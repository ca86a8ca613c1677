// Tests the health checks of `status` and `wait --for healthy`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { healthy, idOf, member, operation, report } from './cluster.ts';
import { clusterctlWith } from './clusterctl.ts';
import { refusal } from './fake-agent.ts';

type Cluster = ReturnType<typeof healthy>;

/** Returns a change that replaces the members. */
const members =
  (...all: ReturnType<typeof member>[]) =>
  ({ listMembers: members }: Cluster) => {
    members.members = all;
  };
const runs = (name: 'atlas' | 'borea' | 'ceres', ...services: ReturnType<typeof report>[]) =>
  member(name, { services });

/** The result and the failed checks of a healthy cluster after a change. */
const cases: readonly (readonly [
  title: string,
  change: (cluster: Cluster) => unknown,
  verdict: string,
  ...faults: string[],
])[] = [
  [
    'a running operation and a starting service are expected to finish',
    cluster => {
      cluster.listOperations.operations.push(operation(22, 'borea', 'running'));
      cluster.getStatus.operationsRunning = 1;
      cluster.listMembers.members[1] = runs('borea', report('slurm', 'worker', 'starting'));
    },
    'SETTLING',
    'operations    running    slurm worker setup on borea is at step 2 of 2 (start-slurmd)',
    'slurm         starting   borea: starting',
  ],
  [
    'an operation that is about to start is expected to finish',
    ({ getStatus: status }) => Object.assign(status, { decisionsDue: 2 }),
    'SETTLING',
    'operations    starting   2 about to start',
  ],
  [
    'a ready service with a warning needs attention',
    members(runs('borea', { ...report('slurm', 'worker', 'ready', 'bob differs'), reason: 'uid-differs' })),
    'DEGRADED',
    'slurm         warning    borea: bob differs',
  ],
  [
    'a drained member needs attention',
    members(member('atlas'), member('borea', { drain: 'new fans', drainPhase: 'drained' })),
    'DEGRADED',
    'machines      drained    borea is drained: new fans',
  ],
  [
    'another cluster with the same key needs attention',
    ({ getStatus: status }) => Object.assign(status, { otherClusters: ['ceres'] }),
    'DEGRADED',
    'cluster       conflict   another cluster has the same key: ceres',
  ],
  [
    'machines without a role or without the programs of a service are healthy',
    members(
      runs('atlas', report('k3s', 'coordinator', 'released'), report('k3s', 'server')),
      runs('borea', report('k3s', 'server', 'released')),
      runs('ceres', report('k3s', 'agent', 'absent', 'install k3s to /usr/local/bin')),
    ),
    'HEALTHY',
  ],
  [
    'the worst role of a member counts',
    members(runs('atlas', report('k3s', 'server'), report('k3s', 'coordinator', 'failing', 'no answer'))),
    'DEGRADED',
    'k3s           failing    atlas: no answer',
  ],
  [
    'a failed operation does not count once a later operation on the same member has succeeded',
    ({ listOperations: operations, getStatus: status }) => {
      operations.operations = [
        operation(21, 'atlas', 'failed'),
        operation(30, 'atlas', 'done'),
        operation(31, 'borea', 'failed', { steps: [] }),
      ];
      status.operationsFailed = 1;
    },
    'DEGRADED',
    'operations    failed     slurm worker setup on borea failed at step 0 of 0: munge-missing',
  ],
  [
    'a failed operation does not count once its member has been removed',
    ({ listOperations: operations, getStatus: status }) => {
      operations.operations = [
        operation(21, 'dione', 'failed'),
        operation(22, 'borea', 'failed', { steps: [] }),
        operation(30, 'dione', 'done', { kind: 'remove', service: 'machine', role: 'remove' }),
      ];
      status.operationsFailed = 1;
    },
    'DEGRADED',
    'operations    failed     slurm worker setup on borea failed at step 0 of 0: munge-missing',
  ],
  [
    'a leader without a majority needs attention',
    cluster => {
      cluster.getLeader = refusal('UNAVAILABLE', 'no-quorum', 'this node cannot reach a majority');
    },
    'DEGRADED',
    'leader        unconfirmed  atlas is the leader, but a majority of the voters has not confirmed its leadership',
  ],
  [
    'a leader is healthy even if a follower cannot confirm it',
    cluster => {
      cluster.getStatus.id = idOf('borea');
      Object.assign(cluster.getLeader as object, { confirmed: false });
    },
    'HEALTHY',
  ],
  [
    'machines that are not admitted yet are no problem',
    members(member('atlas'), member('ceres', { admitted: false })),
    'HEALTHY',
  ],
  [
    'a machine that has shut down needs attention',
    members(member('atlas'), member('borea', { state: 'left' }), member('ceres')),
    'DEGRADED',
    'machines      left       borea was shut down',
    'voters        reduced    2 of 3 voters reachable, 2 needed (borea is missing)',
  ],
  [
    'a reason that several members share is named once',
    members(
      ...(['atlas', 'borea'] as const).map(name =>
        member(name, { drain: 'no disk', drainPhase: 'draining' }),
      ),
    ),
    'DEGRADED',
    'machines      draining   atlas and borea are draining: no disk',
  ],
  [
    'a lost quorum explains the absent machines',
    cluster => {
      members(
        member('atlas', { state: 'degraded' }),
        member('borea', { state: 'dead', seenMs: 7_200_000 }),
        member('ceres', { state: 'suspect', seenMs: 9000 }),
      )(cluster);
      cluster.getStatus.votersAnswering = 1;
    },
    'DEGRADED',
    'machines      degraded   atlas has high message loss',
    'voters        lost       borea and ceres cannot be reached, so the cluster has no leader (1 of 3 voters reachable, 2 needed)',
  ],
  [
    'a node that has not joined a cluster yet says why',
    cluster => {
      cluster.getStatus = { name: 'atlas', waitingFor: 'discovery window, 8 s to go' };
      cluster.getLeader = refusal('UNAVAILABLE', 'no-leader', 'no cluster yet: discovery window, 8 s to go');
      members()(cluster);
    },
    'DEGRADED',
    'leader        none       this machine has not joined a cluster yet: discovery window, 8 s to go',
  ],
];

for (const [title, change, verdict, ...faults] of cases)
  test(title, async () => {
    const cluster = healthy();
    change(cluster);
    const { stdout, code } = await clusterctlWith(cluster, 'status');
    const [headline = '', ...checks] = stdout.trimEnd().split('\n');
    assert.match(headline, new RegExp(` ${verdict} `));
    assert.deepEqual(
      checks.filter(line => !/^\S+ +ok /.test(line)),
      faults,
    );
    assert.equal(code, verdict === 'HEALTHY' ? 0 : 6);
  });

test('the message at login shows the health even if the jobs cannot be counted in time', async () => {
  const workload = refusal('DEADLINE_EXCEEDED', '', 'Deadline exceeded');
  const { code, stdout } = await clusterctlWith({ ...healthy(), getWorkload: workload }, 'status --short');
  assert.equal(
    stdout,
    'Cluster lab: healthy. No problems found.\nCounting the jobs took too long. Run "clusterctl top" to see them.\n',
  );
  assert.equal(code, 0);
});

test('a drained node does not count as ready', async () => {
  const cluster = healthy();
  const states = [
    runs('atlas', report('slurm', 'worker', 'ready')),
    runs('borea', report('slurm', 'worker', 'drained')),
    runs('ceres', report('slurm', 'worker', 'draining')),
  ];
  members(...states)(cluster);
  assert.match(
    (await clusterctlWith(cluster, 'status')).stdout,
    /^slurm +ok +1 machine ready, 1 draining, 1 drained$/m,
  );
});

test('top does not pass control characters from other members to the terminal', async () => {
  const cluster = healthy();
  members(member('atlas', { drain: 'new fans\u001b[2J', drainPhase: 'drained' }))(cluster);
  const { stdout } = await clusterctlWith(cluster, 'top');
  assert.match(stdout, /atlas is drained: new fans.\[2J/);
  assert.ok(!stdout.includes('\u001b'));
});

test('status says when only one member has a copy, whichever of its reports comes first', async () => {
  const [mount, storage] = [report('home', 'mount'), report('home', 'copy')];
  const status = async (ofAtlas: (typeof mount)[], ofBorea: (typeof mount)[]) => {
    const listMembers = { members: [runs('atlas', ...ofAtlas), runs('borea', ...ofBorea)] };
    return (await clusterctlWith({ ...healthy(), listMembers }, 'status')).stdout;
  };
  const released = report('home', 'copy', 'released');
  assert.match(await status([released, mount], [mount, storage]), /only borea has a copy/);
  assert.doesNotMatch(await status([storage, mount], [mount, storage]), /has a copy/);
});
