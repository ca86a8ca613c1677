// Compares the output and the requests of clusterctl with goldens.test.ts.snapshot. After you change the output, run
// "node --test --test-update-snapshots test/unit/cli/goldens.test.ts" and review the differences.

import test from 'node:test';
import type { Facts__Output } from '../../../src/api/gen/clusteros/v1/Facts.ts';
import {
  ailing,
  event,
  healthy,
  idOf,
  kubernetes,
  member,
  nowMs,
  operation,
  part,
  report,
} from './cluster.ts';
import { clusterctlWith } from './clusterctl.ts';
import { type Replies, refusal, unknownMember } from './fake-agent.ts';

/** Returns a healthy cluster in which the members have changed. */
function withMembers(...members: ReturnType<typeof member>[]) {
  const replies = healthy();
  replies.listMembers.members = members;
  return replies;
}

const factsWith = (given: Partial<Facts__Output>) => given as Facts__Output;

const absent = report('slurm', 'worker', 'absent', 'install slurm-wlm and munge');

const unreliable = {
  ...healthy(),
  listMembers: {
    members: [
      member('atlas', { address: '127.0.0.1:17443', role: 'voter', tags: { site: 'north', rack: 'r2' } }),
      member('borea', { state: 'degraded', loss: 0.618, tags: { gpu: '' } }),
      member('ceres', { state: 'dead', seenMs: 0, services: [absent] }),
    ],
    term: 8,
    voters: 3,
    votersAnswering: 1,
    quorum: 2,
  },
};

const askedJob = {
  name: 'train',
  user: 'ada',
  submittedAtMs: nowMs - 7_200_000,
  cores: 4,
  memoryMib: 8192,
  timeLimitMs: 3_600_000,
};
const endedJob = {
  ...askedJob,
  id: '17',
  state: 'TIMEOUT',
  nodes: ['atlas'],
  why: 'The job reached its time limit of 1:00:00.',
  fix: 'Submit it again with more.',
  startedAtMs: nowMs - 3_660_000,
  endedAtMs: nowMs - 60_000,
  elapsedMs: 3_600_000,
  usedCores: 1.04,
  usedMemoryMib: 700,
  gpus: 1,
  gpuBusyPercent: 12,
  gpuMemoryMib: 2100,
  outputs: [
    { path: '/cluster/home/ada/out', text: 'epoch 7\n\x1b[2Jepoch 8' },
    { path: '/tmp/errors', problem: 'it is a link' },
  ],
};
const tunnel = { user: 'ada', host: '100.64.0.1', localPort: 6006, target: '127.0.0.1', port: 6006 };
const servingJob = {
  ...endedJob,
  state: 'RUNNING',
  nodes: ['atlas', 'borea'],
  why: 'The job runs.',
  fix: '',
  endedAtMs: 0,
  outputs: [],
  ports: {
    listening: [
      { node: 'atlas', port: 24_001, program: 'python3', isShared: true, notebook: 'notebook' },
      {
        node: 'atlas',
        port: 24_002,
        program: '\x1b[2J',
        isShared: true,
        route: { link: 'http://100.64.0.1:24002/' },
      },
      {
        node: 'atlas',
        port: 6006,
        program: 'tensorboard',
        isPrivate: true,
        route: { link: 'http://100.64.0.1:6006/', tunnel },
      },
    ],
    others: 12,
    unknownOn: ['borea'],
  },
};
const waitingArray = {
  ...askedJob,
  id: '18_1',
  state: 'PENDING',
  why: 'The job waits because other jobs come first.',
  expectedAtMs: nowMs + 600_000,
  usedCores: -1,
  usedMemoryMib: -1,
  tasks: [{ state: 'PENDING', count: 50 }],
};

const slurm = {
  service: 'slurm',
  parts: [
    part('atlas', report('slurm', 'controller'), { holds: true, copy: 'current' }),
    part('borea', report('slurm', 'standby'), { copy: 'current' }),
    part('ceres', report('slurm', 'standby'), { copy: 'behind', behindMs: 1500 }),
    part('borea', report('slurm', 'worker')),
    part('ceres', report('slurm', 'worker', 'failing', 'slurmd does not start')),
  ],
};

function brokenKubernetes() {
  const replies = kubernetes();
  const [coordinator, server, , ceres] = replies.getService.parts;
  const detail = 'listing its nodes failed: connect ECONNREFUSED 127.0.0.1:6443';
  Object.assign(coordinator?.report ?? {}, { state: 'failing', reason: 'api-unreachable', detail });
  Object.assign(server ?? {}, { memberState: 'dead' });
  Object.assign(ceres?.report ?? {}, {
    role: 'agent',
    state: 'draining',
    detail: 'pods are still on the node: default/web-1',
  });
  return replies;
}

function kubernetesOperations() {
  const replies = kubernetes();
  const steps = (...states: readonly string[]) => states.map((state, at) => ({ name: `step-${at}`, state }));
  const server = { service: 'k3s', role: 'server' };
  const [leave, recover] = [
    { ...server, kind: 'leave', steps: steps('running', 'pending') },
    { ...server, kind: 'recover', steps: steps('done', 'running') },
  ];
  replies.listOperations.operations = [
    operation(41, 'borea', 'running', leave),
    operation(42, 'atlas', 'failed', { ...recover, reason: 'superseded' }),
    operation(43, 'ceres', 'running', recover),
  ];
  return replies;
}

const rotated = { using: ['atlas'], awaited: ['borea'], away: ['ceres'] };
const voting = {
  wanted: 5,
  nodes: [
    { id: idOf('atlas'), name: 'atlas', role: 'leader', why: 'one of the 3 voters' },
    { id: idOf('ceres'), name: 'ceres', role: 'voter', override: 'always', why: 'set by an operator' },
  ],
};
const config = {
  users: [{ name: 'ada', uid: 20_000, sshKeys: ['ssh-ed25519 AAAA ada@laptop'] }],
  access: [{ who: 'Ada@example.com', role: 'viewer' }],
};

const getConfig = {
  version: 41,
  document: 'users:\n  - name: ada\n',
  json: JSON.stringify({ users: config.users, access: config.access, pageNetworks: ['10.1.0.0/16'] }),
};
const harmless = { version: 41, changes: ['partition fast is added'] };
const disruptive = {
  version: 41,
  changes: ['partition fast is removed'],
  disruptions: ['end 2 jobs in partition fast'],
};
const inUseLater = { ...harmless, pending: [{ section: 'slurm', detail: 'atlas has not reported yet' }] };
const pending = { id: 'f'.repeat(32), name: 'fresh', address: '100.64.0.9:7443' };
const tailnetKey = { id: 'k1', key: 'tskey-auth-x', tags: ['tag:cluster'] };
const recoveredJobs = {
  jobs: [
    { formerId: 1234, id: 11_236, user: 'ann', name: 'train', atMs: nowMs - 60_000 },
    { formerId: 1235, note: 'the owner and options of the job are unknown', atMs: nowMs - 60_000 },
    { formerId: 12, id: 12, task: '7', user: 'ann', name: 'sweep', note: 'may have run twice', atMs: nowMs },
  ],
};
const findings = [
  { stage: 'clock', state: 'ok', text: 'synchronised' },
  { stage: 'login', state: 'broken', text: 'this machine is not signed in', fix: 'run "tailscale-auth"' },
];
const hostile = [event(0, 'member.suspected', 'ceres', 'one\ntwo \u001b[31mred')];

/** A member with all kinds of links. */
const shown = {
  member: member('ceres', {
    state: 'suspect',
    seenMs: 9000,
    tags: { site: 'north' },
    capabilities: ['slurm-worker'],
    facts: factsWith({ cores: 8 }),
  }),
  links: [
    {
      peer: 'atlas',
      toPeer: { state: 'unknown' },
      toMember: { state: 'silent', rttMs: 1.3, loss: 0.4, heardMs: 9000 },
    },
    {
      peer: 'borea',
      toPeer: { state: 'up', heardMs: 300 },
      toMember: { state: 'up', rttMs: 0.6, heardMs: 300 },
    },
  ],
  accusers: ['atlas'],
};
const hostileMember = {
  member: member('ceres', {
    version: '1.4.0\u001b[2J',
    facts: factsWith({ arch: 'a\nname  atlas' }),
    tags: { a: '\u001b[31m' },
  }),
};

const removalThat = (outcome: 'done' | 'failed') => ({
  removeMember: ({ rotate, force }: { rotate: string; force: boolean }) => ({
    operation: 7,
    keys:
      rotate === 'all' ? ['cluster', 'slurm', 'k3s'] : rotate === 'none' || force ? [] : ['cluster', 'slurm'],
  }),
  listOperations: {
    operations: [
      {
        id: 7,
        kind: 'remove',
        member: 'borea',
        outcome,
        steps: [{ name: 'cluster-key', state: outcome, detail: outcome === 'failed' ? 'no leader' : '' }],
      },
    ],
  },
});
const removal = removalThat('done');
const died = { ...withMembers(member('borea', { state: 'dead' })), ...removal };
const drain = { drainMember: {} };
const noLeader = 'the cluster would have no leader: a quorum needs 2 of 3 voters, and atlas is drained';
const drained = withMembers(
  member('atlas', { drainPhase: 'drained' }),
  member('borea', { drainPhase: 'draining', workLeft: ['SLURM job 17 (games) is still running'] }),
  member('ceres', { drainPhase: 'drained', disruptions: [noLeader] }),
);
const unknownWork = withMembers(
  member('borea', {
    state: 'dead',
    drainPhase: 'draining',
    workLeft: ['SLURM may still have work on borea, whose agent is not responding'],
  }),
);
const rebooted = (outcome: string, state: string, detail: string) => ({
  ...drained,
  rebootMember: { operation: 7 },
  listOperations: {
    operations: [
      { id: 7, kind: 'reboot', member: 'atlas', outcome, steps: [{ name: 'reboot', state, detail }] },
    ],
  },
});

const kubernetesWith = (more: Replies): Replies => ({ ...kubernetes(), ...more });

const kubeconfig = (member: string) => ({ createKubeconfig: { kubeconfig: 'apiVersion: v1\n', member } });
const { snapshots } = kubernetes().listSnapshots;
const noServers = { ...died, listSnapshots: {}, listDatastores: {} };
const spaceless = refusal('FAILED_PRECONDITION', 'member-failed', 'borea: no space left on device');
const noStore = {
  listDatastores: {
    servers: 3,
    datastores: kubernetes().listDatastores.datastores.filter(each => each.member !== 'ceres'),
  },
};
const sameName = {
  listSnapshots: {
    servers: 3,
    snapshots: [{ name: 'before-upgrade-ceres-1', member: 'ceres', atMs: nowMs }, ...snapshots],
  },
};
const recovery = (outcome: 'done' | 'failed') => ({
  recoverService: { operation: 40 },
  listOperations: { operations: [operation(40, 'atlas', outcome, { kind: 'recover', role: 'server' })] },
});

/** The command lines of each topic, and the replies of the agent. The default is a healthy cluster. */
const goldens: Readonly<Record<string, readonly (readonly [args: string, replies?: Replies])[]>> = {
  'commands about the cluster': [
    ['status'],
    ['status', ailing()],
    ['status --short'],
    ['status -o yaml'],
    ['top', withMembers(member('atlas', { facts: factsWith({ cores: 8, memoryMib: 16_384, gpuCount: 1 }) }))],
    ['invite approval', { changeApproval: { required: true, waiting: [pending] } }],
    ['invite approval off', { changeApproval: { joining: [pending] } }],
    ['cluster leader'],
    ['cluster leader -o json', { getLeader: { name: 'atlas', term: 7 } }],
    ['cluster leader', { getLeader: { name: 'atlas', term: 7 } }],
    ['cluster leader', { getLeader: refusal('UNAVAILABLE', 'no-leader', 'no leader is known') }],
    ['cluster leader transfer borea -o name', { transferLeader: { name: 'borea' } }],
    ['operations', ailing()],
    ['operations', kubernetesOperations()],
    ['operations', { listOperations: { operations: [] } }],
    ['operations -o yaml'],
    ['events'],
    ['events -o wide --no-headers'],
    ['events --machine ceres -o yaml'],
    ['events --machine nobody'],
    ['events --no-headers', { streamEvents: hostile }],
    ['doctor', { diagnose: findings }],
    ['cluster voters', { getVoting: voting }],
    ['cluster voters --count 5', { changeVoting: voting }],
  ],
  'commands about members': [
    ['members'],
    ['members', ailing()],
    ['members -o wide', unreliable],
    ['members borea -o yaml', ailing()],
    ['members --state suspect,left -o name', ailing()],
    ['members --role leader -o name', ailing()],
    [`member list ${idOf('dione')} atlas -o name`, ailing()],
    ['members nobody borea -o name'],
    ['member promote ceres', { changeVoting: voting }],
    [
      'member demote ceres',
      { changeVoting: { wanted: 3, nodes: [voting.nodes[0], { ...voting.nodes[1], override: 'never' }] } },
    ],
    ['member demote ceres -o name', { changeVoting: voting }],
    ['member demote ceres --auto --no-headers', { changeVoting: voting }],
    ['member approve fresh', { changeApproval: {} }],
    ['member show ceres', { getMember: shown }],
    ['member show ceres -o yaml', { getMember: shown }],
    ['member show ceres', { getMember: hostileMember }],
    ['member show nobody', { getMember: unknownMember }],
    ['member tag ceres gpu=a100 rack=r=2 site-', { tagMember: { tags: { gpu: 'a100', rack: 'r=2' } } }],
    ['member tag ceres gpu- -o json', { tagMember: { tags: {} } }],
    ['member tag ceres gpu=a100 site- --dry-run', { getMember: shown, tagMember: { tags: { gpu: 'a100' } } }],
    ['member remove borea --dry-run'],
    ['member remove borea'],
    ['member remove borea --yes --force', removal],
    ['member remove borea --yes --rotate', removal],
    ['member remove borea --dry-run', died],
    ['member remove borea --yes', died],
    ['member remove borea --yes --no-rotate -o json', died],
    ['member remove borea --yes', { ...died, ...removalThat('failed') }],
    ['member remove nobody --yes'],
    ['member drain borea --deadline 2h --requeue --dry-run', drained],
    ['member drain atlas --reason fans', { ...drained, ...drain }],
    ['member drain borea --deadline 10ms', { ...drained, ...drain }],
    ['member drain ceres', { ...drained, ...drain }],
    ['member drain ceres --dry-run', drained],
    ['member drain borea --no-wait', { ...drained, ...drain }],
    ['member drain borea --deadline 10ms', { ...unknownWork, ...drain }],
    ['member reboot ceres --dry-run', drained],
    ['member reboot atlas', drained],
    ['member reboot atlas --yes', rebooted('done', 'done', '')],
    ['member reboot atlas --yes', rebooted('failed', 'failed', 'atlas has not come back: check the machine')],
    ['member resume atlas', { resumeMember: { name: 'atlas' } }],
    [
      'member resume borea',
      { ...withMembers(member('borea', { drain: 'new fans' })), resumeMember: { name: 'borea' } },
    ],
  ],
  'commands about services': [
    ['service show slurm', { getService: slurm }],
    ['service show slurm -o yaml', { getService: { ...slurm, parts: slurm.parts.slice(2, 3) } }],
    ['service show k3s', kubernetes()],
    ['service show k3s', brokenKubernetes()],
    ['service move slurm --to borea --no-headers', { moveService: slurm }],
    [
      'service move slurm',
      { moveService: refusal('FAILED_PRECONDITION', 'no-copy', 'borea has no copy of the controller state') },
    ],
    ['service rotate-key slurm --dry-run', { rotateServiceKey: rotated }],
    ['service rotate-key slurm --yes', { rotateServiceKey: rotated }],
    ['service rotate-key slurm', { rotateServiceKey: { ...rotated, key: 'slurm/munge.key' } }],
    ['service recovered-jobs', { listRecoveredJobs: recoveredJobs }],
  ],
  'commands about the configuration': [
    ['config show', { getConfig }],
    ['config show -o json', { getConfig }],
    ['config diff -f /dev/null', { applyConfig: disruptive }],
    ['config diff -f /dev/null', { applyConfig: {} }],
    ['config apply -f /dev/null --dry-run', { applyConfig: disruptive }],
    ['config apply -f /dev/null', { applyConfig: disruptive }],
    ['config apply -f /dev/null --yes', { applyConfig: disruptive }],
    ['config apply -f /dev/null', { applyConfig: inUseLater }],
    ['config apply -f /dev/null', { applyConfig: {} }],
    ['config apply -f /nowhere/cluster.yaml'],
    ['home set fs1:/home --yes', { getConfig, applyConfig: disruptive }],
    ['user list', { getConfig }],
    ['user add bea --uid 2001 --group lab', { addUser: harmless, findAccounts: {}, getConfig }],
    ['user add ada', { addUser: refusal('FAILED_PRECONDITION', 'user-exists', 'user ada already exists') }],
    ['user remove ada', { removeUser: disruptive }],
    ['user set nobody --sudo', { getConfig }],
    ['user access list', { getConfig }],
    ['user access grant ada@example.com operator --account ada', { getConfig, applyConfig: harmless }],
    ['user access revoke ada@example.com', { getConfig, applyConfig: harmless }],
    ['user access revoke bob@example.com', { getConfig }],
    ['user access allow 192.168.1.0/24', { getConfig, applyConfig: harmless }],
    ['user access disallow 192.168.1.0/24', { getConfig }],
    [
      'user sign-in',
      {
        getConfig,
        createSignIn: { link: 'http://100.64.0.1:745/#/sign-in?user=ada&code=x', lifeMs: 600_000 },
      },
    ],
    [
      'user add --group lab ada --tailscale-login ada@example.com',
      { getConfig, addUser: harmless, findAccounts: {} },
    ],
  ],
  'commands about Kubernetes': [
    ['k3s kubeconfig', kubernetesWith(kubeconfig('atlas'))],
    ['k3s kubeconfig --ttl 36h --server borea', kubernetesWith(kubeconfig('borea'))],
    ['k3s snapshot list', kubernetes()],
    [
      'k3s snapshot list -o name',
      kubernetesWith({ listSnapshots: { snapshots, servers: 3, silent: ['ceres (dead)'] } }),
    ],
    ['k3s snapshot list', noServers],
    ['k3s snapshot save --name a', kubernetesWith({ saveSnapshot: snapshots[1] })],
    ['k3s snapshot save --server borea', kubernetesWith({ saveSnapshot: spaceless })],
    ['k3s recover --dry-run', kubernetes()],
    [`k3s recover --dry-run --server ${idOf('ceres')}`, kubernetes()],
    ['k3s recover --server nobody', kubernetes()],
    ['k3s recover --server ceres', kubernetesWith(noStore)],
    ['k3s recover --server ceres', noServers],
    ['k3s recover', kubernetes()],
    ['k3s recover --yes', kubernetesWith(recovery('done'))],
    ['k3s recover --yes', kubernetesWith(recovery('failed'))],
    ['k3s recover --snapshot before-upgrade --dry-run', kubernetes()],
    ['k3s recover --snapshot before-upgrade', kubernetesWith(sameName)],
    ['k3s recover --snapshot before-upgrade --server borea', kubernetes()],
    [
      'k3s recover --snapshot etcd-snapshot-borea-1764040000 --server borea --yes',
      kubernetesWith(recovery('done')),
    ],
    ['k3s forget --dry-run', kubernetes()],
    ['k3s forget --yes', kubernetesWith({ forgetService: {} })],
  ],
  'commands about keys and backups': [
    ['key rotate --yes', { rotateClusterKey: { ...rotated, awaited: [] } }],
    ['invite --ticket --ttl 1h', { createTicket: { ticket: 'ticket:x', untilMs: 1 } }],
    ['key tailnet create --tags tag:a,tag:b', { createTailnetKey: tailnetKey }],
    ['key tailnet forget-client'],
    ['key tailnet forget-client --yes', { keepTailnetClient: {} }],
    ['backup export -', { exportState: { content: Buffer.from('{"kept":1}\n') } }],
    [
      'backup restore --file /dev/null --dry-run',
      { importState: { changes: ['secret munge-key: restored'] } },
    ],
    ['backup restore --file /dev/null', { importState: { changes: ['secret munge-key: restored'] } }],
    ['backup restore --file /dev/null --yes', { importState: { changes: ['secret munge-key: restored'] } }],
    ['backup restore --file /dev/null --yes', { importState: {} }],
    ['backup restore --file /nowhere/backup'],
  ],
  job: [
    ['job show 17', { getJob: endedJob }],
    ['job show 17 -o json', { getJob: endedJob }],
    ['job show 17', { getJob: servingJob }],
    ['job show 18', { getJob: waitingArray }],
  ],
};

/** Formats a request as `name field=value`, without the fields that are not set. */
function requestText([name, request]: readonly [string, object]): string {
  const fields = Object.entries(request).filter(
    ([key, value]) => !key.startsWith('_') && value && String(value) !== '',
  );
  const texts = fields.map(
    ([key, value]) => `${key}=${Buffer.isBuffer(value) ? value : JSON.stringify(value)}`,
  );
  return [name, ...texts].join(' ');
}

/** In the snapshot, `!` marks the lines of stderr, and `>` the requests that change something. */
async function transcript(args: string, replies: Replies = {}): Promise<string> {
  const { stdout, stderr, code, requests } = await clusterctlWith({ ...healthy(), ...replies }, args);
  return [
    `$ clusterctl ${args}\n`,
    stdout,
    stderr.replace(/^(?=.)/gm, '! '),
    ...requests.map(request => `> ${requestText(request)}\n`),
    code === 0 ? '' : `exit code ${code}\n`,
  ].join('');
}

for (const [title, commands] of Object.entries(goldens))
  test(`output of ${title}`, async t => {
    const texts = [];
    for (const command of commands) texts.push(await transcript(...command));
    t.assert.snapshot(texts.join('\n'), { serializers: [String] });
  });
