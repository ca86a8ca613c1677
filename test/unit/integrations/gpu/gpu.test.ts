// What ClusterOS makes of recorded GPU set-ups: gres.conf, the driver, and the health of each card.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptGpus, gpusCheck, gresCheck } from '../../../../src/controllers/health/checks/gpus.ts';
import { memoryFeatures, whyWithheld } from '../../../../src/integrations/gpu/card.ts';
import { chooseDriver } from '../../../../src/integrations/gpu/drivers.ts';
import { gpusOf } from '../../../../src/integrations/gpu/inventory.ts';
import { gpusOnPci } from '../../../../src/integrations/gpu/pci.ts';
import {
  comparable,
  gresConfText,
  gresLines,
  gresText,
} from '../../../../src/integrations/slurm/worker/gres.ts';
import { systemFrom } from '../../../../src/model/releases.ts';
import type { ClusterView } from '../../../../src/model/view.ts';
import { cards, failures, machineWith, type RecordedCard } from '../../../harness/gpu/recorded.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { said } from '../../model/views.ts';

function hostWith(...all: readonly RecordedCard[]): MemoryHost {
  const host = new MemoryHost();
  const { files, devices, rows } = machineWith(all);
  for (const [path, text] of Object.entries(files)) host.put(path, text);
  for (const path of [...devices, '/dev/nvidia-uvm', '/data/x', '/run/x']) host.put(path, '');
  if (rows.length > 0) host.programs.set('nvidia-smi', () => ({ stdout: rows.join('') }));
  return host;
}

async function offerOn(host: MemoryHost) {
  const all = await gpusOf(host).cards(0, 0);
  const offered = all.filter(each => whyWithheld(each) === undefined);
  const lines = gresLines(gresConfText({ cards: all, offered, shards: 0, confines: true }), 'a');
  return [
    lines.map(({ name, type, files }) => `${type || name} ${files}`.replace('/dev/', '')).join(', '),
    memoryFeatures(offered).at(-1),
  ];
}

const setUps = [
  ['two Tesla T4', [cards.t4, cards.t4], 't4 nvidia0, t4 nvidia1', 'gpu_16gb', 'nvidia-kernel-open-dkms'],
  [
    'two GeForce models',
    [cards.rtx3060, cards.rtx3080],
    'rtx3060 nvidia0, rtx3080 nvidia1',
    'gpu_8gb',
    'nvidia-kernel-open-dkms',
  ],
  ['an Ada card', [cards.rtx4000], 'rtx4000sffada nvidia0', 'gpu_20gb', 'nvidia-kernel-open-dkms'],
  ['a card without a name', [cards.unnamed], 'nvidia nvidia0', 'gpu_4gb', 'nvidia-kernel-open-dkms'],
  ['a Pascal card', [cards.p2000], 'p2000 nvidia0', 'gpu_4gb', 'nvidia-kernel-dkms'],
  [
    'a display card and a compute card',
    [cards.p400, cards.a6000],
    'p400 nvidia0, a6000 nvidia1',
    undefined,
    'nvidia-kernel-dkms',
  ],
  ['MIG', [cards.a100Mig], 'withheld nvidia0', undefined, 'nvidia-kernel-open-dkms'],
  ['[N/A] memory', [cards.gb10], 'gb10 nvidia0', undefined, 'nvidia-kernel-open-dkms'],
  [
    'Blackwell and a Ryzen',
    [cards.rtx5090, cards.strixHalo],
    'rtx5090 nvidia0, withheld dri/renderD129',
    'gpu_32gb',
    'nvidia-kernel-open-dkms',
  ],
  ['a Radeon', [cards.rx7900], 'rx7900xtx dri/renderD128', 'gpu_24gb', 'firmware-amd-graphics'],
  ['only a Ryzen', [cards.strixHalo], 'withheld dri/renderD128', undefined, ''],
] as const;
const usual = {
  present: 'none',
  system: systemFrom('VERSION_CODENAME=trixie'),
  kernelFlavour: 'amd64',
  hasDesktop: false,
  isForPods: false,
} as const;
for (const [title, all, gres, feature, driver] of setUps)
  test(`gres.conf and the driver for ${title}`, async () => {
    const host = hostWith(...all);
    assert.deepEqual(await offerOn(host), [gres, feature]);
    const { packages } = chooseDriver({
      ...usual,
      gpus: (await gpusOnPci(host)).filter(each => !each.isIntegrated),
    });
    assert.equal(packages.filter(name => /dkms|firmware/.test(name)).join(), driver);
  });

test('Blackwell wins over Pascal, Kepler gets no driver, and pods get the toolkit next to any driver', () => {
  const gpus = (...ids: string[]) => ids.map(model => ({ vendor: 'nvidia', model }));
  assert.match(
    chooseDriver({ ...usual, gpus: gpus(cards.p400.id, cards.rtx5090.id) }).note,
    /open driver, which cannot run/,
  );
  assert.deepEqual(chooseDriver({ ...usual, gpus: gpus('10de:128b') }).packages, []);
  assert.deepEqual(
    chooseDriver({ ...usual, gpus: gpus(cards.t4.id), present: 'own', isForPods: true }).packages,
    ['nvidia-container-toolkit'],
  );
});

test('each release gets its own packages, and one without a row gets none', () => {
  const choice = (release: string, ...ids: string[]) =>
    chooseDriver({
      ...usual,
      system: systemFrom(release),
      gpus: ids.map(model => ({ vendor: 'nvidia', model })),
    });
  assert.equal(choice('UBUNTU_CODENAME=jammy', cards.t4.id).packages[2], 'nvidia-dkms-580-server-open');
  assert.equal(choice('UBUNTU_CODENAME=noble', cards.p400.id).packages[2], 'nvidia-dkms-580-server');
  assert.equal(choice('VERSION_CODENAME=bookworm', cards.t4.id).packages[2], 'nvidia-kernel-dkms');
  assert.match(choice('VERSION_CODENAME=bookworm', cards.rtx5090.id).note, /move to the next release/);
  assert.deepEqual(choice('ID=ubuntu\nVERSION_ID=25.10', cards.t4.id).packages, []);
});

test("the device file comes from the driver, not from nvidia-smi's index", async () => {
  const host = hostWith(cards.p400, cards.a6000);
  const line = (slot: number, minor: number) =>
    `/proc/driver/nvidia/gpus/0000:0${slot}:00.0/information:Device Minor: \t ${minor}\n`;
  host.programs.set('grep', () => ({ stdout: line(1, 1) + line(2, 0) }));
  assert.equal((await offerOn(host))[0], 'a6000 nvidia0, p400 nvidia1');
});

const view = {
  settings: {},
  nodes: [],
  self: { id: 'a', name: 'a' },
  nowMs: 0,
  wallMs: 5000,
} as unknown as ClusterView;
const check = (host: MemoryHost) => gpusCheck('/data').run(host, view);

test('a card with a driver is offered even without nvidia-smi', async () => {
  const host = hostWith(cards.t4);
  host.programs.delete('nvidia-smi');
  assert.match((await offerOn(host))[0] ?? '', /nvidia0/);
  assert.equal(await check(host), undefined);
});

test('a hanging nvidia-smi counts from the second time, and is not started again while it is stuck', async () => {
  const host = hostWith(cards.t4);
  await check(host);
  host.programs.set('nvidia-smi', () => ({ exitCode: -1 }));
  assert.equal(await check(host), undefined);
  assert.match(said(await check(host)), /nvidia-smi hangs/);
  host.programs.set('pgrep', () => ({}));
  host.programs.set('nvidia-smi', () => assert.fail());
  assert.equal((await offerOn(host))[0], 'withheld nvidia0');
});

test("only a serious Xid error takes a card out, and drains a member with an operator's gres.conf", async () => {
  const host = hostWith(cards.t4, cards.t4);
  const stdout =
    'NVRM: Xid (PCI:0000:01:00): 31, pid=7, name=): 79,\nNVRM: Xid (PCI:0000:02:00): 48, pid=0\n';
  host.programs.set('journalctl', args => (args.includes('--since=@1') ? { stdout } : {}));
  assert.match(said(await check(host)), /^GPU 0000:02:00.0: Xid 48 [^;]*$/);
  assert.equal(await gresCheck.run(host, view), undefined);
  host.put('/etc/slurm/gres.conf', 'Name=gpu File=/dev/nvidia[0-1]\n');
  assert.match(said(await gresCheck.run(host, view)), /offers the broken GPU \/dev\/nvidia1/);
  await acceptGpus(host, view, '/data');
  assert.equal(await check(host), undefined);
});

test('a card that is gone after a reboot is reported until an operator accepts that', async () => {
  const [before, after] = [hostWith(cards.t4, cards.t4), hostWith(cards.t4)];
  await check(before);
  after.put('/data/gpu-count', before.text('/data/gpu-count'));
  assert.match(said(await check(after)), /has 1 GPU instead of 2/);
  await acceptGpus(after, view, '/data');
  assert.equal(await check(after), undefined);
});

test('a driver that is not loaded asks for a reboot, or for the key under Secure Boot', async () => {
  const host = hostWith(cards.t4);
  host.programs.set('nvidia-smi', () => failures.notLoaded);
  assert.match(said(await check(host)), /not loaded: reboot/);
  host.put('/sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c', '\x06\0\0\0\x01');
  assert.match(said(await check(host)), /mokutil --import .var.lib.dkms/);
  host.put('/var/lib/shim-signed/mok/MOK.der', '');
  assert.match(said(await check(host)), /mokutil --import .var.lib.shim-signed/);
});

function putProcess(
  host: MemoryHost,
  pid: number,
  name: string,
  group: string,
  parent = 1,
  uid = 1000,
): void {
  host.put(`/proc/${pid}/status`, `Name:\t${name}\nPPid:\t${parent}\nUid:\t${uid}\t${uid}\n`);
  host.put(`/proc/${pid}/cgroup`, `0::/${group}\n`);
}

for (const [what, name, group, mib, wanted] of [
  ['a training in a login', 'python', 'user.slice/session-1.scope', '23000', 'UID 1000 (python, PID 70)'],
  ['a small program', 'python', 'user.slice/session-1.scope', '[N/A]', 'UID 1000 (python, PID 70)'],
  ['a container', 'python', 'system.slice/docker-1a.scope', '900', 'UID 1000 (python, PID 70, in Docker)'],
  [
    "a user's imitation of a job",
    'slurmstepd',
    'user.slice/a_slurmstepd.scope/x',
    '900',
    'UID 1000 (slurmstepd, PID 70)',
  ],
  ['a job', 'python', 'system.slice/a_slurmstepd.scope/job_1/step_0', '23000', undefined],
  ['a pod', 'python', 'kubepods.slice/pod', '23000', undefined],
  ['a remote screen', 'draws', 'user.slice/app.slice', '400', undefined],
  ['a game', 'draws', 'user.slice/app.slice', '6000', 'UID 1000 (draws, PID 70)'],
  ['a desktop', 'gnome-remote-de', 'user.slice/app.slice', '258', undefined],
] as const)
  test(`${what} ${wanted ? 'keeps' : 'does not keep'} its card from jobs`, async () => {
    const host = hostWith(cards.t4, cards.t4);
    const { rows } = machineWith([cards.t4, cards.t4]);
    const report = `        Process ID      : 70\n            Type      : ${name === 'draws' ? 'C+G' : 'C'}\n`;
    let clients = `00000000:02:00.0, 70, ${mib}\n00000000:01:00.0, 99, 500\n`;
    host.programs.set('nvidia-smi', ([query]) => ({
      stdout: query?.includes('compute-apps') ? clients : query === '-q' ? report : rows.join(''),
    }));
    putProcess(host, 70, name, group);
    const outsiders = async (nowMs: number) =>
      (await gpusOf(host).cards(nowMs, 0)).map(each => each.outsider);
    assert.deepEqual(await outsiders(0), [undefined, wanted]);
    clients = '';
    assert.deepEqual(await outsiders(10_000), [undefined, wanted]);
    assert.deepEqual(await outsiders(60_000), [undefined, undefined]);
  });

test('a program on an AMD card is an outsider, unless it descends from slurmstepd', async () => {
  const host = hostWith(cards.rx7900);
  const kfd = '/sys/class/kfd/kfd';
  host.put(`${kfd}/topology/nodes/1/gpu_id`, '4711\n');
  host.put(`${kfd}/topology/nodes/1/properties`, 'simd_count 192\ndrm_render_minor 128\n');
  host.put(`${kfd}/proc/70/vram_4711`, `${2 ** 33}\n`);
  putProcess(host, 70, 'python', 'system.slice/clusteros-slurmd.service', 60);
  putProcess(host, 60, 'slurmstepd', 'system.slice/clusteros-slurmd.service', 1, 0);
  assert.equal((await gpusOf(host).cards(0, 0))[0]?.outsider, undefined);
  putProcess(host, 60, 'tmux', 'user.slice');
  assert.equal((await gpusOf(host).cards(0, 0))[0]?.outsider, 'UID 1000 (python, PID 70)');
});

test("the resources of an operator's gres.conf equal those that slurmctld shows", () => {
  const text = `# Name=gpu File=/dev/no
NodeName=n[01-03] Name=gpu Type=A100 File=/dev/nvidia[0,2-3] Cores=0-7 # Count=9
name=gpu type=1g.5gb MultipleFiles=/dev/nvidia1,/dev/nvidia-caps/nvidia-cap21
NodeName=m Name=gpu File=/dev/nvidia0
Name=shard Count=1K`;
  const gres = gresText(gresLines(text, 'n02'));
  assert.equal(gres, 'gpu:A100:3,gpu:1g.5gb:1,shard:1024');
  assert.equal(comparable('gpu:1g.5gb:1,gpu:a100:3(S:0,1),shard:a100:1K'), comparable(gres));
});
