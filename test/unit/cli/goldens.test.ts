// Compares the output and the requests of clusterctl with goldens.test.ts.snapshot. After you change the output, run
// "node --test --test-update-snapshots test/unit/cli/goldens.test.ts" and review the differences.
import test from 'node:test';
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

const absent = report('slurm', 'worker', 'absent', 'install slurm-wlm and munge');

const unreliable = {
  ...healthy(),
  members: {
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
const settings = {
  version: 41,
  settings: Buffer.from('{"users":[{"name":"ada","uid":20000,"sshKeys":["ssh-ed25519 AAAA ada@laptop"]}]}'),
  followed: true,
};
const access = {
  ...settings,
  settings: Buffer.from('{"entries":[{"who":"Ada@example.com","role":"viewer"}]}'),
};
const changed = { ...settings, changes: ['partition fast is removed'], harms: ['2 jobs in partition fast'] };
const pending = { id: 'f'.repeat(32), name: 'fresh', address: '100.64.0.9:7443' };
const tailnetKey = { id: 'k1', key: 'tskey-auth-x', tags: ['tag:cluster'] };
const recoveredJobs = {
  jobs: [
    { formerId: 1234, id: 11_236, user: 'ann', name: 'train', atMs: nowMs - 60_000 },
    { formerId: 1235, note: 'the owner and options of the job are unknown', atMs: nowMs - 60_000 },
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
    capabilities: ['cores=8'],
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
    capabilities: ['gpu=a\nname  atlas'],
    tags: { a: '\u001b[31m' },
  }),
};

const removal = {
  removeMember: {},
  rotateClusterKey: { key: 'the cluster key' },
  rotateKey: { key: 'munge.key' },
};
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
  operations: {
    operations: [
      { id: 7, kind: 'reboot', member: 'atlas', outcome, steps: [{ name: 'reboot', state, detail }] },
    ],
  },
});

/** Returns a Kubernetes cluster in which some service commands have other answers. */
function kubernetesWith(answers: Readonly<Record<string, unknown>>, more: Replies = {}): Replies {
  const replies = kubernetes();
  Object.assign(replies.answers, answers);
  return { ...replies, ...more };
}

const kubeconfig = { kubeconfig: 'apiVersion: v1\n' };
const spaceless = refusal('FAILED_PRECONDITION', 'member-failed', 'borea: no space left on device');
const noStore = { isMember: false };
const sameName = { 'snapshots ceres': { snapshots: [{ name: 'before-upgrade-ceres-1', atMs: nowMs }] } };
const recovery = (outcome: 'done' | 'failed') => ({
  recoverService: { operation: 40 },
  operations: { operations: [operation(40, 'atlas', outcome, { kind: 'recover', role: 'server' })] },
});

/** The command lines of each topic, and the replies of the agent. The default is a healthy cluster. */
const goldens: Readonly<Record<string, readonly (readonly [args: string, replies?: Replies])[]>> = {
  'commands about the cluster': [
    ['status'],
    ['status', ailing()],
    ['status --short'],
    ['status -o yaml'],
    ['top', withMembers(member('atlas', { capabilities: ['cores=8', 'memory-mib=16384', 'gpus=1'] }))],
    ['approval', { approval: { required: true, waiting: [pending] } }],
    ['approval off', { approval: { joining: [pending] } }],
    ['leader'],
    ['leader -o json', { leader: { name: 'atlas', term: 7 } }],
    ['leader', { leader: { name: 'atlas', term: 7 } }],
    ['leader', { leader: refusal('UNAVAILABLE', 'no-leader', 'no leader is known') }],
    ['leader transfer borea -o name', { transferLeader: { name: 'borea' } }],
    ['operations', ailing()],
    ['operations', kubernetesOperations()],
    ['operations', { operations: { operations: [] } }],
    ['operations -o yaml'],
    ['events'],
    ['events -o wide --no-headers'],
    ['events --member ceres -o yaml'],
    ['events --member nobody'],
    ['events --no-headers', { events: hostile }],
    ['doctor', { diagnose: findings }],
    ['voters', { voting }],
    ['voters --count 5', { changeVoting: voting }],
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
    ['member approve fresh', { approval: {} }],
    ['member show ceres', { showMember: shown }],
    ['member show ceres -o yaml', { showMember: shown }],
    ['member show ceres', { showMember: hostileMember }],
    ['member show nobody', { showMember: unknownMember }],
    ['member tag ceres gpu=a100 rack=r=2 site-', { tagMember: { tags: { gpu: 'a100', rack: 'r=2' } } }],
    ['member tag ceres gpu- -o json', { tagMember: { tags: {} } }],
    ['member tag ceres gpu=a100 site- --dry-run', { showMember: shown }],
    ['member remove borea --dry-run'],
    ['member remove borea'],
    ['member remove borea --yes --force', removal],
    ['member remove borea --yes --rotate', removal],
    ['member remove borea --dry-run', died],
    ['member remove borea --yes', died],
    ['member remove borea --yes --no-rotate -o json', died],
    ['member remove borea --yes', { ...died, rotateKey: refusal('UNAVAILABLE', 'no-leader', 'no leader') }],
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
    ['service show slurm', { showService: slurm }],
    ['service show slurm -o yaml', { showService: { ...slurm, parts: slurm.parts.slice(2, 3) } }],
    ['service show k3s', kubernetes()],
    ['service show k3s', brokenKubernetes()],
    ['service move slurm --to borea --no-headers', { moveService: slurm }],
    [
      'service move slurm',
      { moveService: refusal('FAILED_PRECONDITION', 'no-copy', 'borea has no copy of the controller state') },
    ],
    ['service rotate-key slurm --dry-run', { rotateKey: rotated }],
    ['service rotate-key slurm --yes', { rotateKey: rotated }],
    ['service rotate-key slurm', { rotateKey: { ...rotated, key: 'slurm/munge.key' } }],
    ['service settings slurm', { showSettings: settings }],
    [
      'service settings slurm -o json',
      {
        showSettings: {
          ...settings,
          followed: false,
          detail: 'atlas has not yet reported that it is using the latest settings',
        },
      },
    ],
    ['service configure slurm --file /dev/null --dry-run', { showSettings: settings, configure: changed }],
    ['service configure slurm --file /dev/null', { showSettings: settings, configure: changed }],
    [
      'service configure slurm --file /dev/null --yes --force',
      { showSettings: settings, configure: changed },
    ],
    ['service configure slurm --file /dev/null --yes', { showSettings: settings, configure: settings }],
    ['service configure slurm --file /nowhere/slurm.yaml'],
    ['home set fs1:/home --yes', { showSettings: settings, configure: changed }],
    ['slurm recovered', { recoveredJobs }],
    ['user list', { showSettings: settings }],
    ['user add bea --uid 2001 --group lab', { showSettings: settings, configure: changed }],
    ['user add ada', { showSettings: settings }],
    ['user remove ada', { showSettings: settings, configure: changed }],
    ['user remove nobody --yes', { showSettings: settings }],
    ['access list', { showSettings: access }],
    ['access grant ada@example.com operator --account ada', { showSettings: access, configure: changed }],
    ['access revoke ada@example.com', { showSettings: access, configure: changed }],
    ['access revoke bob@example.com', { showSettings: access }],
  ],
  'commands about Kubernetes': [
    ['k3s kubeconfig', kubernetesWith({ kubeconfig })],
    ['k3s kubeconfig --ttl 36h --server borea', kubernetesWith({ 'kubeconfig borea': kubeconfig })],
    ['k3s snapshot list', kubernetes()],
    ['k3s snapshot list -o name', kubernetesWith({ 'snapshots ceres': spaceless })],
    ['k3s snapshot list', died],
    [
      'k3s snapshot save --name a',
      kubernetesWith({ 'snapshot-save': kubernetes().answers['snapshots atlas'] }),
    ],
    ['k3s snapshot save --server borea', kubernetesWith({ 'snapshot-save borea': spaceless })],
    ['k3s recover --dry-run', kubernetes()],
    [`k3s recover --dry-run --server ${idOf('ceres')}`, kubernetes()],
    ['k3s recover --server nobody', kubernetes()],
    ['k3s recover --server ceres', kubernetesWith({ 'datastore ceres': noStore })],
    ['k3s recover --server ceres', died],
    ['k3s recover', kubernetes()],
    ['k3s recover --yes', kubernetesWith({}, recovery('done'))],
    ['k3s recover --yes', kubernetesWith({}, recovery('failed'))],
    ['k3s restore --snapshot before-upgrade --dry-run', kubernetes()],
    ['k3s restore --snapshot before-upgrade', kubernetesWith(sameName)],
    ['k3s restore --snapshot before-upgrade --server borea', kubernetes()],
    [
      'k3s restore --snapshot etcd-snapshot-borea-1764040000 --server borea --yes',
      kubernetesWith({}, recovery('done')),
    ],
    ['k3s forget --dry-run', kubernetes()],
    ['k3s forget --yes', kubernetesWith({}, { forgetService: {} })],
  ],
  'commands about keys and backups': [
    ['key rotate --yes', { rotateClusterKey: { ...rotated, awaited: [] } }],
    ['ticket create --ttl 1h', { createTicket: { ticket: 'ticket:x', untilMs: 1 } }],
    ['tailnet-key create --tags tag:a,tag:b', { createTailnetKey: tailnetKey }],
    ['tailnet-key forget-client'],
    ['tailnet-key forget-client --yes', { keepTailnetClient: {} }],
    ['backup -', { backup: { content: Buffer.from('{"kept":1}\n') } }],
    ['restore /dev/null --dry-run', { restore: { changes: ['secret munge-key: restored'] } }],
    ['restore /dev/null', { restore: { changes: ['secret munge-key: restored'] } }],
    ['restore /dev/null --yes', { restore: { changes: ['secret munge-key: restored'] } }],
    ['restore /dev/null --yes', { restore: {} }],
    ['restore /nowhere/backup'],
  ],
};

/** Formats a request as `name field=value`, without the fields that are not set. */
function requestText([name, request]: readonly [string, object]): string {
  const fields = Object.entries(request).filter(([, value]) => value && String(value) !== '');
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
