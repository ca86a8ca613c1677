// Compares the replicated shared folders with a plain NFS server (sync, ext4, default mount options) on the same three machines, which have
// their own kernels. Needs root. RUNS sets the number of runs.
import assert from 'node:assert/strict';
import { cpSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../test/harness/cache-folder.ts';
import { atHome } from '../test/harness/cluster/cluster.ts';
import { copiesOn } from '../test/harness/cluster/replicated.ts';
import { formCluster, startCluster, storageLab, storageMachines } from '../test/harness/cluster/start.ts';
import { must } from '../test/harness/command.ts';
import { asRoot } from '../test/harness/journey.ts';
import { kernelPackages } from '../test/harness/kernel/build.ts';
import type { Host } from '../test/harness/lab/host.ts';
import { installPackages } from '../test/harness/lab/requirements.ts';

const runs = Number(process.env.RUNS ?? 3);
const git = 'git -C repository -c user.name=a -c user.email=a -c gc.auto=0';
const importNumpy = "OPENBLAS_NUM_THREADS=1 python3 -c 'import numpy'";
/** What prepares each workload, and what is measured. They build on each other. */
const workloads = {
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
const folders = { 'plain NFS': '/mnt', replicated: '/cluster/home/ada' };

function numpyWheel(): string {
  const folder = join(cacheFolder, 'numpy');
  const target = ['--python-version=3.13', '--platform=manylinux2014_x86_64', '--only-binary=:all:'];
  must('python3', ['-m', 'pip', 'download', '--quiet', ...target, `--dest=${folder}`, 'numpy==2.2.6']);
  return globSync(`${folder}/numpy-2.2.6-*.whl`)[0] ?? assert.fail('pip has downloaded nothing');
}

async function measure(client: Host, folder: string, [prepare, work]: readonly [string, string]) {
  const calls = "awk '/^rpc/ { print $2 }' /proc/net/rpc/nfs";
  const script = `mkdir -p ${folder}; cd ${folder}; { ${prepare || ':'}; } >/dev/null
${calls}; echo $EPOCHREALTIME; { ${work}; } >/dev/null; echo $EPOCHREALTIME; ${calls}`;
  const [before = 0, start = 0, end = 0, after = 0] = (await atHome(client, script)).split('\n').map(Number);
  return { seconds: end - start, requests: after - before };
}

const median = (values: readonly number[]) => values.toSorted((x, y) => x - y)[values.length >> 1] ?? 0;
const spread = (values: readonly number[]) =>
  `${median(values).toPrecision(3)} s (${Math.min(...values).toPrecision(3)} to ${Math.max(...values).toPrecision(3)})`;

installPackages('this benchmark', [...kernelPackages, 'python3-pip']);
const wheel = numpyWheel();
console.log('Starting three machines, which takes a few minutes.');
const lab = await startCluster({ ...storageMachines, hosts: 3 });
try {
  const [a, b, client] = lab.hosts as [Host, Host, Host];
  await formCluster(lab.hosts, storageLab);
  assert.deepEqual(await copiesOn(a), [a.name, b.name]);
  // The agents take no part in reading and writing. They would move the copy off a machine that has an NFS server of its own.
  await Promise.all(lab.hosts.map(host => asRoot(host, 'systemctl stop node-agent')));
  b.writeFile('/etc/exports', `/plain ${client.ip}(rw,sync,no_subtree_check)\n`);
  b.writeFile('/etc/nfs.conf.d/bench.conf', '[nfsd]\ngrace-time=10\n');
  await asRoot(b, 'install -d -o ada /plain; systemctl restart nfs-server');
  await asRoot(client, `mount -t nfs4 ${b.ip}:/plain /mnt; runuser -u ada touch /mnt/first`);
  cpSync(wheel, client.outside('/opt/numpy.whl'));
  const results: { what: string; storage: string; seconds: number; requests: number }[] = [];
  for (let run = 1; run <= runs; run++) {
    // Alternate, so that other load on the computer affects both equally.
    for (const [what, scripts] of Object.entries(workloads))
      for (const [storage, folder] of Object.entries(folders)) {
        const result = await measure(client, `${folder}/${run}`, scripts);
        results.push({ what, storage, ...result });
        console.log(`run ${run} of ${runs}: ${what}, ${storage}: ${result.seconds.toFixed(2)} s`);
      }
    for (const folder of Object.values(folders)) await atHome(client, `rm ${folder}/${run}/large`);
  }
  assert.match(await asRoot(a, 'cat /proc/drbd'), /cs:Connected .* ds:UpToDate\/UpToDate/);
  console.log('\n| workload | plain NFS | replicated | ratio | requests |\n| --- | --- | --- | --- | --- |');
  for (const [what, all] of Map.groupBy(results, each => each.what)) {
    const groups = [...Map.groupBy(all, ({ storage }) => storage).values()];
    const [plain = [], ours = []] = groups.map(group => group.map(({ seconds }) => seconds));
    const requests = groups.map(group => median(group.map(each => each.requests))).join(' and ');
    console.log(
      `| ${what} | ${spread(plain)} | ${spread(ours)} | ${(median(ours) / median(plain)).toFixed(1)} | ${requests} |`,
    );
  }
} finally {
  await lab.stop();
}
