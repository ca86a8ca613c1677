// Compares the replicated shared folders with a plain NFS server (sync, ext4, default mount options) on the same three machines, which have
// their own kernels. The replicated folders run on the bare link and on a tailnet, and plain NFS only on the bare link. Needs root.
// RUNS sets the number of runs.
import assert from 'node:assert/strict';
import { cpSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../test/harness/cache-folder.ts';
import { atHome } from '../test/harness/cluster/cluster.ts';
import { copiesOn } from '../test/harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../test/harness/cluster/start.ts';
import { must } from '../test/harness/command.ts';
import { asRoot } from '../test/harness/journey.ts';
import { kernelPackages } from '../test/harness/kernel/build.ts';
import type { Host } from '../test/harness/lab/host.ts';
import type { Lab } from '../test/harness/lab/lab.ts';
import { mtuBytes } from '../test/harness/lab/limits.ts';
import { groundWire } from '../test/harness/lab/network.ts';
import { installPackages } from '../test/harness/lab/requirements.ts';
import { RoutedTailnet } from './testbed/routed-tailnet.ts';
import { median } from './testbed/samples.ts';
import { spread } from './testbed/seconds.ts';

const runs = Number(process.env.RUNS ?? 3);
const newFiles = 500;
const createFiles = `for n in {1..${newFiles}}; do echo $n >small/$n; done`;
const git = 'git -C repository -c user.name=a -c user.email=a -c gc.auto=0';
const importNumpy = "OPENBLAS_NUM_THREADS=1 python3 -c 'import numpy'";
/** What prepares each workload, and what is measured. They build on each other. */
const workloads = {
  [`create ${newFiles} files`]: ['mkdir small', createFiles],
  'unpack numpy': ['', 'python3 -m zipfile --extract /opt/numpy.whl .'],
  'import numpy again': [`${importNumpy}; ${importNumpy}`, importNumpy],
  'git commit of 200 files': [
    `mkdir -p repository/{0..9}; for n in {1..200}; do echo $n >repository/$((n % 10))/$n; done; ${git} init --quiet`,
    `${git} add .; ${git} commit --quiet --message a`,
  ],
  'git status': [`${git} status`, `${git} status`],
  '2,000 log lines': ['', 'for n in {1..2000}; do echo step $n; done >>log'],
  'write 1 GB': ['', 'dd if=/dev/zero of=large bs=1MB count=1000 conv=fsync status=none'],
  'read 1 GB': [
    'dd if=large iflag=nocache count=0 status=none',
    'dd if=large of=/dev/null bs=1M status=none',
  ],
} as const;
const folders = {
  'plain NFS': '/mnt',
  replicated: '/cluster/home/ada/bare',
  'on a tailnet': '/cluster/home/ada/tailnet',
};

function numpyWheel(): string {
  const folder = join(cacheFolder, 'numpy');
  const target = ['--python-version=3.13', '--platform=manylinux2014_x86_64', '--only-binary=:all:'];
  must('python3', ['-m', 'pip', 'download', '--quiet', ...target, `--dest=${folder}`, 'numpy==2.2.6']);
  return globSync(`${folder}/numpy-2.2.6-*.whl`)[0] ?? assert.fail('pip has downloaded nothing');
}

async function measure(client: Host, folder: string, [prepare, work]: readonly string[]) {
  const calls = "awk '/^rpc/ { print $2 }' /proc/net/rpc/nfs";
  const script = `mkdir -p ${folder}; cd ${folder}; { ${prepare || ':'}; } >/dev/null
${calls}; echo $EPOCHREALTIME; { ${work}; } >/dev/null; echo $EPOCHREALTIME; ${calls}`;
  const [before = 0, start = 0, end = 0, after = 0] = (await atHome(client, script)).split('\n').map(Number);
  return { seconds: end - start, requests: after - before };
}

/** The fields of /sys/block/DEVICE/stat (Documentation/block/stat.rst in Linux). */
const [writesField, flushesField] = [5, 16];
const blockCounter = (device: string, field: number) => `awk '{ print $${field} }' /sys/block/${device}/stat`;
const loopDevice =
  '$(basename $(losetup --noheadings --output=NAME --associated /srv/clusteros/*/files.img))';
const ofDisk = {
  'disk: writes': blockCounter('ubda', writesField),
  'disk: flushes': blockCounter('ubda', flushesField),
};
const ofLoop = {
  'loop: writes': blockCounter(loopDevice, writesField),
  'loop: flushes': blockCounter(loopDevice, flushesField),
};
const ofNfsd = { 'nfsd: requests': "awk '/^rpc/ { print $2 }' /proc/net/rpc/nfsd" };
const ofServer = {
  ...ofNfsd,
  'XFS: log writes': "awk '/^log / { print $2 }' /proc/fs/xfs/stat",
  'DRBD: requests': blockCounter('drbd140', writesField),
  ...ofLoop,
  ...ofDisk,
};

interface Result {
  readonly what: string;
  readonly storage: string;
  readonly seconds: number;
  readonly requests: number;
}

type Counters = readonly [label: string, host: Host, commands: Readonly<Record<string, string>>];

/** Prints what one new file costs at each layer. */
async function countLayers(client: Host, folder: string, all: readonly Counters[]): Promise<void> {
  const read = () =>
    Promise.all(
      all.map(async ([, host, commands]) =>
        (await asRoot(host, Object.values(commands).join('\n'))).split('\n').map(Number),
      ),
    );
  await atHome(client, `mkdir -p ${folder}/counted/small`);
  const before = await read();
  await atHome(client, `cd ${folder}/counted; ${createFiles}`);
  const after = await read();
  for (const [row, [label, , commands]] of all.entries()) {
    const perFile = (at: number) => ((after[row]?.[at] ?? 0) - (before[row]?.[at] ?? 0)) / newFiles;
    const texts = Object.keys(commands).map((name, at) => `${name} ${perFile(at).toFixed(1)}`);
    console.log(`one new file, ${label}: ${texts.join(', ')}`);
  }
}

async function compare(lab: Lab): Promise<void> {
  const [a, b, client, outside] = lab.hosts as [Host, Host, Host, Host];
  assert.deepEqual(await copiesOn(a), [a.name, b.name]);
  // The agents take no part in reading and writing. They would move the copy off a machine that has an NFS server of its own.
  await Promise.all([a, b, client].map(host => asRoot(host, 'systemctl stop node-agent')));
  using tailnet = new RoutedTailnet([a, b, client]);
  await tailnet.start(outside);
  b.writeFile('/etc/exports', `/plain ${client.ip}(rw,sync,no_subtree_check)\n`);
  b.writeFile('/etc/nfs.conf.d/bench.conf', '[nfsd]\ngrace-time=10\nvers3=n\n');
  await asRoot(b, 'install -d -o ada /plain; systemctl restart nfs-server');
  await asRoot(client, `mount -t nfs4 ${b.ip}:/plain /mnt; runuser -u ada touch /mnt/first`);
  cpSync(wheel, client.outside('/opt/numpy.whl'));
  await countLayers(client, folders['plain NFS'], [['plain NFS', b, { ...ofNfsd, ...ofDisk }]]);
  await countLayers(client, folders.replicated, [
    ['server', a, ofServer],
    ['standby', b, { ...ofLoop, ...ofDisk }],
  ]);
  const results: Result[] = [];
  for (let run = 1; run <= runs; run++) {
    // Alternate, so that other load on the computer affects both equally.
    for (const [what, scripts] of Object.entries(workloads))
      for (const [storage, folder] of Object.entries(folders)) {
        tailnet.use(storage === 'on a tailnet');
        const result = await measure(client, `${folder}/${run}`, scripts);
        results.push({ what, storage, ...result });
        console.log(`run ${run} of ${runs}: ${what}, ${storage}: ${result.seconds.toFixed(2)} s`);
      }
    for (const folder of Object.values(folders)) await atHome(client, `rm ${folder}/${run}/large`);
  }
  assert.match(await asRoot(a, 'cat /proc/drbd'), /cs:Connected .* ds:UpToDate\/UpToDate/);
  assert.equal(
    Math.floor(tailnet.sentBytes(client) / runs / 1e9),
    1,
    'one of the three large files of a run must cross the tailnet',
  );
  printTable(results);
}

function printTable(results: readonly Result[]): void {
  console.log('\n| workload | plain NFS | replicated | ratio | on a tailnet | ratio | requests |');
  console.log(`${'| --- '.repeat(7)}|`);
  for (const [what, all] of Map.groupBy(results, each => each.what)) {
    const groups = [...Map.groupBy(all, ({ storage }) => storage).values()];
    const [plain = [], ...ours] = groups.map(group => group.map(({ seconds }) => seconds));
    const cells = ours.flatMap(each => [spread(each), (median(each) / median(plain)).toFixed(1)]);
    const requests = groups.slice(0, 2).map(group => median(group.map(each => each.requests)));
    console.log(`| ${[what, spread(plain), ...cells, requests.join(' and ')].join(' | ')} |`);
  }
}

installPackages('this benchmark', [...kernelPackages, 'python3-pip']);
const wheel = numpyWheel();
console.log('Starting three machines, which takes a few minutes.');
const lab = await startCluster({
  ...storageLab,
  hosts: 4,
  diskGib: 24,
  wire: groundWire,
  ownKernels: { hosts: 3 },
  // All three ways have the packets of a tailnet.
  beforeInstall: hosts =>
    Promise.all(hosts.slice(0, 3).map(host => asRoot(host, `ip link set eth0 mtu ${mtuBytes}`))),
});
await compare(lab).finally(() => lab.stop());
