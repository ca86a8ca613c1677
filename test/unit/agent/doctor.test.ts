// Tests that the doctor stops at each problem and reports the failed check with the fix.

import assert from 'node:assert/strict';
import { chmod, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { diagnose } from '../../../src/agent/doctor/doctor.ts';
import { broken, type Finding, note, ok, skipped } from '../../../src/agent/doctor/finding.ts';
import type { Answers } from '../../../src/agent/health/checks.ts';
import { AdminError } from '../../../src/api/admin-client.ts';
import type { Member__Output } from '../../../src/api/gen/clusteros/v1/Member.ts';
import { tailscaleLocalApi } from '../../../src/integrations/tailscale/local-api.ts';
import { newProblem } from '../../../src/model/problems/catalogue.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { FakeTailscaled } from '../integrations/tailscale/fake-tailscaled.ts';
import { healthOfAnswers } from './health/answers.ts';

type Report = Partial<Member__Output['services'][number]> & Pick<ServiceReport, 'problems'>;
const member = (name: string, state = 'alive', reports: readonly Report[] = []) => {
  const services = reports.map(each => ({
    service: 'slurm',
    role: 'worker',
    state: 'ready',
    step: '',
    reason: '',
    detail: '',
    ...each,
  }));
  return {
    id: `id-${name}`,
    name,
    address: '100.64.0.2:7500',
    state,
    services,
    problems: [],
    supportEnds: [],
    newerSources: [],
  } as unknown as Member__Output;
};

/** A healthy machine. `members` starts with the machine itself. */
async function healthyMachine(t: TestContext) {
  const tailscaled = await FakeTailscaled.start();
  t.after(() => tailscaled.dispose());
  const keyFile = join(await temporaryFolder(t), 'cluster.key');
  await writeFile(keyFile, `${Buffer.alloc(32, 7).toString('base64')}\n`, { mode: 0o600 });
  const host = new MemoryHost();
  host.put('/proc/1/comm', 'systemd\n');
  host.programs.set('timedatectl', () => ({ stdout: 'yes\n' }));
  host.programs.set('getent', () => ({ stdout: '192.0.2.1 STREAM\n' }));
  host.programs.set('ip', () => ({ stdout: 'default via 192.168.1.1 dev eth0 proto dhcp metric 100\n' }));
  host.accepting = () => true;
  return {
    host,
    tailscaled,
    keyFile,
    wallMs: Date.UTC(2026, 10, 27),
    interfaces: { eth0: ['192.168.1.5', '100.64.0.1'] } as Readonly<Record<string, readonly string[]>>,
    bind: undefined as string | undefined,
    /** The error with which requests to the agent fail. */
    error: undefined as AdminError | undefined,
    members: [member('atlas', 'alive', [{}]), member('borea')],
    leads: true,
  };
}

type Machine = Awaited<ReturnType<typeof healthyMachine>>;

async function findingsOf(machine: Machine): Promise<readonly Finding[]> {
  const { host, tailscaled, keyFile, wallMs, interfaces, bind, error, members, leads } = machine;
  const answer = async (reply: object) => {
    if (error) throw error;
    return reply;
  };
  const status = {
    id: 'id-atlas',
    name: 'atlas',
    version: '0.1.0',
    address: '100.64.0.1:7443',
    waitingFor: '',
    otherClusters: [],
  };
  const leader = leads ? { name: 'atlas', term: 3, sinceMs: 0, confirmed: true } : 'none';
  const agent = {
    getStatus: () => answer(status),
    getHealth: () =>
      answer(healthOfAnswers({ status, members, operations: [], leader } as unknown as Answers)),
  } as unknown as Parameters<typeof diagnose>[1];
  const looks = {
    host,
    clusterKeyFile: keyFile,
    wallMs: () => wallMs,
    interfaces: () => new Map(Object.entries(interfaces)),
    bindIsSet: bind !== undefined,
    tailscaled: tailscaleLocalApi(tailscaled.socket),
    bind: bind ?? '127.0.0.1:7443',
  };
  const found: Finding[] = [];
  for await (const finding of diagnose(looks, agent)) found.push(finding);
  return found;
}

test('on a healthy machine all checks pass', async t => {
  const found = await findingsOf(await healthyMachine(t));
  const stages = 'clock link dns tailscaled login address key agent port peers leader munge slurm'.split(' ');
  assert.deepEqual(
    found.map(({ stage, state }) => `${stage} ${state}`),
    [...stages.map(stage => `${stage} ok`), 'k3s skipped'],
  );
});

const failingService = (report: Report) => ({
  members: [member('atlas', 'alive', [{ state: 'failing', ...report }])],
});
const noSocket = new AdminError('no-agent', 'no such socket');

const problems: readonly [string, Partial<Machine> | ((machine: Machine) => unknown), RegExp][] = [
  ['a clock far in the past', { wallMs: 0 }, /^clock: .*1970.*: run "timedatectl set-ntp true"/],
  [
    'no network except virtual ones',
    machine => {
      machine.interfaces = { lo: ['127.0.0.1'], docker0: ['172.17.0.1'], cni0: ['10.42.0.1'] };
      machine.host.put('/sys/class/net/eth0/carrier', '0\n');
    },
    /^link: no network: eth0 has no link: plug in a cable/,
  ],
  [
    'no name server and not signed in',
    ({ host, tailscaled }) => {
      host.programs.set('getent', () => ({ exitCode: 2 }));
      tailscaled.state = 'NeedsLogin';
    },
    /^dns: cannot resolve controlplane\.tailscale\.com.*: check "resolvectl status"/,
  ],
  [
    'a configured address that this machine does not have',
    { bind: '100.64.0.5:7443' },
    /^address: bind is set to 100\.64\.0\.5:7443/,
  ],
  [
    'an agent that hangs',
    { error: new AdminError('timed-out', 'no answer within 5 s') },
    /^agent: the agent is running but not responding .*: run "systemctl restart node-agent"/,
  ],
  [
    'no tailscaled',
    ({ tailscaled }) => tailscaled.stop(),
    /^tailscaled: .*socket .* does not exist: install tailscale/,
  ],
  [
    'not signed in',
    ({ tailscaled }) => {
      tailscaled.state = 'NeedsLogin';
    },
    /^login: .*NeedsLogin.*: run "tailscale-auth"/,
  ],
  [
    'tailscale down',
    ({ tailscaled }) => {
      tailscaled.state = 'Stopped';
    },
    /^login: .*switched off.*"tailscale up"/,
  ],
  [
    'a tailnet address that is on no interface',
    { interfaces: { eth0: ['192.168.1.5'] } },
    /^address: .*100\.64\.0\.1 is not assigned to any interface/,
  ],
  [
    'no cluster key',
    ({ keyFile }) => rm(keyFile),
    /^key: cluster key .* is missing: run "sudo clusterctl init".*clusterctl join/,
  ],
  ['a cluster key that others can read', ({ keyFile }) => chmod(keyFile, 0o644), /^key: .*: run "chmod 0600/],
  [
    'another program on the port',
    { error: noSocket },
    /^port: .*another program is listening on 100\.64\.0\.1:7443: find the program with "ss -ltnp/,
  ],
  [
    'no agent',
    machine => {
      machine.error = noSocket;
      machine.host.accepting = () => false;
    },
    /^agent: the agent is not running \(no such socket\): run "systemctl start node-agent"/,
  ],
  [
    'a firewall',
    ({ host }) => {
      host.accepting = () => false;
    },
    /^port: .*connections fail: check "nft list ruleset"/,
  ],
  [
    'no other member reachable',
    { members: [member('atlas'), member('borea', 'dead'), member('ceres', 'suspect')] },
    /^peers: 0 of 2 other machines reachable: check borea, ceres: .*"tailscale ping borea".*allow tcp:7500/,
  ],
  [
    'no leader',
    { leads: false },
    /^leader: the cluster has no leader: Check the disks and the network of the voters/,
  ],
  [
    'munged does not start',
    failingService({
      step: 'munge',
      problems: [newProblem('program-missing', { program: 'munged', packages: 'munge' })],
    }),
    /^munge: worker: munged is not installed \(program-missing\): Run "apt-get install munge --no-remove"/,
  ],
  [
    'slurmd does not start',
    failingService({ step: 'slurmd', problems: [newProblem('conf-file-missing', { file: 'a.conf' })] }),
    /^slurm: worker: slurmctld needs a.conf.* \(conf-file-missing\): Run "clusterctl service show slurm"/,
  ],
];

for (const [title, cause, expected] of problems)
  test(`${title}: the doctor reports it with the fix, and stops`, async t => {
    const machine = await healthyMachine(t);
    if (typeof cause === 'function') await cause(machine);
    else Object.assign(machine, cause);
    const found = await findingsOf(machine);
    assert.deepEqual(
      found.filter(({ state }) => state === 'broken'),
      found.slice(-1),
    );
    assert.match(found.map(({ stage, text, fix }) => `${stage}: ${text}: ${fix}`).at(-1) ?? '', expected);
  });

test('a machine without systemd is told what it lacks', async t => {
  const machine = await healthyMachine(t);
  machine.host.files.delete('/proc/1/comm');
  const found = (await findingsOf(machine)).find(({ stage }) => stage === 'systemd');
  assert.match(`${found?.state} ${found?.text}`, /^note .*without users, firewall, SLURM/);
});

test('a machine that is alone in its cluster passes, with a note', async t => {
  const machine = await healthyMachine(t);
  machine.members = machine.members.slice(0, 1);
  const found = await findingsOf(machine);
  assert.equal(found.find(({ stage }) => stage === 'peers')?.state, 'note');
  assert.equal(found.at(-1)?.stage, 'k3s');
});

test('a check that only warns does not stop the later checks', async t => {
  const machine = await healthyMachine(t);
  machine.host.programs.set('timedatectl', () => ({ stdout: 'no\n' }));
  machine.host.programs.set('getent', () => ({ exitCode: 2 }));
  const warned = member('atlas', 'alive', [{ reason: 'uid-differs', detail: 'ada is 7' }]);
  machine.members = [warned, member('borea'), member('ceres', 'dead')];
  const found = await findingsOf(machine);
  const notes = found.filter(({ state }) => state === 'note').map(({ stage }) => stage);
  assert.deepEqual(notes, ['clock', 'dns', 'peers', 'slurm']);
  assert.equal(found.at(-1)?.stage, 'k3s');
});

const images = '/var/lib/rancher/k3s/agent/images';
const archive = `${images}/k3s-airgap-images-amd64.tar.zst`;
const restartPlugin = 'io.containerd.monitor.container.v1.restart';
const noRestarts = `disabled_plugins = ["${restartPlugin}"]\n`;
const template = '/var/lib/rancher/k3s/agent/etc/containerd/config.toml.tmpl';
const noImages = (text: string) =>
  note(
    'k3s',
    `${text}; no container images in ${images}, so k3s will download them`,
    `without internet access, copy k3s-airgap-images-*.tar.zst from the same k3s release to ${images}`,
  );
const noRoute = note(
  'k3s',
  'server ready; no default route, so service addresses may be unreachable',
  'add a default route, through a dummy interface if necessary (docs.k3s.io, airgap)',
);
const ready = ok('k3s', 'server ready');
const absent =
  'put k3s (github.com/k3s-io/k3s/releases) into /usr/local/bin, then "systemctl restart node-agent"';

/** Changes to the host of a machine with image archives. */
const hostChanges: readonly [string, (host: MemoryHost) => unknown, Finding][] = [
  ['image archives', () => {}, ready],
  [
    'a private registry',
    host => {
      host.files.delete(archive);
      host.put('/etc/rancher/k3s/registries.yaml', 'mirrors: {}');
    },
    ready,
  ],
  ['no image archives', host => host.files.delete(archive), noImages('server ready')],
  [
    'only other files in the folder for image archives',
    host => {
      host.files.delete(archive);
      for (const name of ['readme.txt', 'list.tar.md']) host.put(`${images}/${name}`, '');
    },
    noImages('server ready'),
  ],
  ['no default route', host => host.programs.set('ip', () => ({ stdout: '' })), noRoute],
  [
    'a default route that rejects packets',
    host => host.programs.set('ip', () => ({ stdout: 'unreachable default metric 1\n' })),
    noRoute,
  ],
  [
    'a containerd that follows links in checkpoints',
    host => host.programs.set('k3s', () => ({ stdout: 'k3s version v1.35.5+k3s1 (abc)\n' })),
    note(
      'k3s',
      "server ready; a user's image can read every file of this machine (CVE-2026-53489)",
      'install k3s v1.35.6 or later',
    ),
  ],
  [
    'a release past its end of support',
    host => host.programs.set('k3s', () => ({ stdout: 'k3s version v1.34.9+k3s1 (abc)\n' })),
    note('k3s', 'server ready; k3s v1.34 gets no more security fixes', 'see "Upgrade k3s" in kubernetes.md'),
  ],
  [
    'the first k3s without that bug',
    host => host.programs.set('k3s', () => ({ stdout: 'k3s version v1.35.6+k3s1 (abc)\n' })),
    ready,
  ],
  ['no program "ip"', host => host.programs.delete('ip'), ready],
  [
    'a containerd template that syncs images',
    host => host.put(template, `${noRestarts}  sync_fs = true\n`),
    ready,
  ],
  [
    "a containerd template that obeys an image's labels",
    host => host.put(template, '  sync_fs = true\n'),
    note(
      'k3s',
      "server ready; a user's image can run a program as root",
      `add ${restartPlugin} to disabled_plugins in ${template}`,
    ),
  ],
  [
    'a containerd template that does not sync images',
    host => host.put(template, `${noRestarts}# sync_fs = true\n`),
    note(
      'k3s',
      'server ready; a power cut can damage new container images',
      `set "sync_fs = true" under [plugins.'io.containerd.service.v1.diff-service'] in ${template}`,
    ),
  ],
  [
    'a containerd template that cannot be read',
    host => {
      const read = host.readFile.bind(host);
      host.readFile = path => (path === template ? Promise.reject(new Error('EACCES')) : read(path));
    },
    note('k3s', 'server ready; cannot check the containerd template: EACCES', 'run this command as root'),
  ],
  [
    'k3s folders that only root can read',
    host => {
      const [read, list] = [host.readFile.bind(host), host.listFolder.bind(host)];
      const denied = () => Promise.reject(new Error('EACCES'));
      host.readFile = path => (path === template ? denied() : read(path));
      host.listFolder = path => (path === images ? denied() : list(path));
    },
    note(
      'k3s',
      'server ready; cannot check the container images: EACCES; cannot check the containerd template: EACCES',
      'run this command as root',
    ),
  ],
];

/** The Kubernetes finding on a machine with these reports. */
async function kubernetesFinding(
  t: TestContext,
  reports: readonly Report[],
  change: (host: MemoryHost) => unknown = () => {},
): Promise<Finding | undefined> {
  const machine = await healthyMachine(t);
  const ofKubernetes = reports.map(each => ({ service: 'k3s', role: 'agent', ...each }));
  machine.members = [member('atlas', 'alive', [{}, ...ofKubernetes]), member('borea')];
  machine.host.put(archive, 'images');
  change(machine.host);
  return (await findingsOf(machine)).at(-1);
}

for (const [what, change, expected] of hostChanges)
  test(`Kubernetes with ${what}: the doctor reports ${expected.state}`, async t =>
    assert.deepEqual(await kubernetesFinding(t, [{ role: 'server' }], change), expected));

test('the doctor reports the state of all Kubernetes roles', async t => {
  const starting = { state: 'starting', detail: 'waiting for its machine' } as const;
  const failing = {
    state: 'failing',
    reason: 'no-default-route',
    detail: 'no default routes: add one',
  } as const;
  for (const [reports, expected] of [
    [[{ role: 'coordinator' }, { role: 'server' }], ok('k3s', 'coordinator ready, server ready')],
    [[{ state: 'absent', detail: absent }], skipped('k3s', absent)],
    [
      [failing],
      broken('k3s', 'agent: no default routes: add one (unexpected)', 'Run "clusterctl service show k3s".'),
    ],
  ] as const)
    assert.deepEqual(await kubernetesFinding(t, reports), expected);
  const found = await kubernetesFinding(t, [starting], host => host.files.delete(archive));
  assert.deepEqual(found, noImages('agent: waiting for its machine'));
});
