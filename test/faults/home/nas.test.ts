// A lab's own NFS server has a data folder, and then the homes. It and the two members have kernels of their own.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import {
  addDisk,
  fillUsedFolder,
  fingerprint,
  LoopingJob,
  startReader,
} from '../../harness/cluster/data-folders.ts';
import { attempt, runJobOn, secondsSince, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { fillHome, homeListing } from '../../harness/cluster/people.ts';
import { boot, shutDown } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForKernel());
const scans = '/cluster-data/scans';
let lab: Lab;
let a: Host;
let b: Host;
let nas: Host;
let original: string;

step('a job reads a used export, and nobody can change it', async () => {
  lab = await startCluster({ ...storageLab, hosts: 3, members: 2 });
  [a, b, nas] = lab.hosts as [Host, Host, Host];
  const exports = [
    '/scans *(rw,no_subtree_check,mountpoint)',
    '/export/lab *(rw,no_root_squash,no_subtree_check)',
  ];
  nas.writeFile('/etc/exports', `${exports.join('\n')}\n`);
  await asRoot(
    nas,
    `${addDisk('/scans')}; (${fillUsedFolder('/scans')}); mkdir -p /export/lab; systemctl enable nfs-server; systemctl restart nfs-server; sync`,
  );
  original = await fingerprint(nas, '/scans');
  assert.match(
    (await attempt(a, `clusterctl home data add x ${nas.ip}:/etc --yes`)).text,
    /mounting it as an NFS server has failed/,
  );
  const output = await followDocs(
    'clusterctl home data add scans nas:/scans --read-only',
    shellOn(a, '/root'),
    {
      values: { nas: nas.ip },
    },
  );
  assert.match(
    output,
    /UID 1500 has .*3 files .*no user of the cluster.*UID 20000 has .*3 files.* ada.*no backup/s,
  );
  assert.equal(await atHome(a, `srun -Q --mem=20 -N2 cat ${scans}/ada/labels`), 'labels\nlabels\n');
  assert.equal(await atHome(b, `${scans}/id -u; ! head -c 1 ${scans}/zero 2>/dev/null`), '20000\n');
  assert.match((await attempt(b, `touch ${scans}/inbox/x`)).text, /Read-only file system/);
  await asRoot(b, 'sysctl net.ipv4.ip_unprivileged_port_start=0');
  assert.equal(
    await atHome(b, `python3 /opt/knock.py ${nas.ip} 2049 22`),
    '22\n',
    'a user who can bind low ports',
  );
  await asRoot(
    b,
    `sysctl net.ipv4.ip_unprivileged_port_start=1024; clusterctl home data add scans ${nas.ip}:/scans --yes`,
  );
});

step(
  'it loses power: a reader waits and finishes, and no member is drained, not even by a killed writer',
  async t => {
    const reader = await startReader(a, scans);
    const writer = await LoopingJob.start(b, 'echo line >&3', `exec 3>${scans}/inbox/log`);
    await writer.goesOn();
    await lab.powerOff(nas.name);
    await untilStatus(a, /^data +away +node-a and node-b: programs that use \/cluster-data\/scans wait/m);
    const rounds = await reader.rounds();
    await asRoot(b, `scancel ${writer.id}`);
    await untilOutput(b, 'sinfo -h -p main -n node-b -o %T', /^idle$/m);
    assert.match(await asRoot(b, 'ps -u ada -o stat='), /^D/m, 'the writer cannot end');
    await runJobOn(b);
    assert.match(await asRoot(a, 'clusterctl home usage'), /cluster\/home\/ada.*scans .*no response/s);
    await asRoot(a, 'clusterctl user add bob');
    assert.doesNotMatch(await asRoot(a, 'clusterctl events'), /drain/);
    const startMs = performance.now();
    await shutDown(lab, b);
    t.diagnostic(`node-b was off after ${secondsSince(startMs)} s`);
    await boot(lab, b);
    await untilOutput(b, 'sinfo -h -p main -n node-b -o %T', /^idle$/m, 400_000);
    const late = await LoopingJob.start(b, `grep -q labels ${scans}/ada/labels`);
    assert.equal(await reader.rounds(), rounds);
    await boot(lab, nas);
    await reader.finish();
    await late.finish();
    await waitForHealthy(a);
  },
);

step('the homes move to the same server, and a job outlasts its power cut', async () => {
  await asRoot(a, 'clusterctl project add vision --user ada');
  await atHome(a, fillHome);
  const before = await homeListing(a);
  await asRoot(a, `clusterctl home set ${nas.ip}:/export/lab --yes --timeout 10m`);
  await waitForHealthy(a);
  assert.equal(await homeListing(b), before);
  assert.equal(await asRoot(nas, 'cat /export/lab/home/ada/thesis.tex'), 'thesis\n');
  const job = await LoopingJob.start(
    b,
    'echo line | dd of=~/log oflag=append conv=notrunc,fsync status=none',
  );
  await job.goesOn();
  await lab.powerOff(nas.name);
  await untilStatus(a, /\/cluster is not responding/);
  await boot(lab, nas);
  await job.finish();
  assert.equal(Number(await atHome(a, 'wc -l <log')), (await job.rounds()) + 1);
  await waitForHealthy(a);
});

step('removing the data folder leaves its files and the homes alone', async () => {
  await asRoot(a, 'clusterctl home data remove scans --yes');
  assert.equal(await asRoot(b, 'ls /cluster-data'), '');
  assert.equal(await fingerprint(nas, '/scans'), original);
  await runJobOn(b);
});
