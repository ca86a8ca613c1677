// Upgrades the package clusteros while a job is running, and then removes the package. The job must continue.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { firstSetting, makeClusterOfOne } from '../../harness/disk/cluster-of-one.ts';
import type { DiskMachine } from '../../harness/disk/disk-machine.ts';
import { type FlashedMachine, flash } from '../../harness/disk/flashed-machine.ts';
import { ensureImage, missingForDisk } from '../../harness/disk/image.ts';
import { clusterTimeoutMs, packagesMib } from '../../harness/disk/limits.ts';
import { makeDisk } from '../../harness/image/ext4-disk.ts';
import { type WatchedFolder, watchedFolder } from '../../harness/image/janitor.ts';
import { buildPackages } from '../../harness/package/packages.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForDisk();
const test = testUnless(missing);
/** Higher than any real version number. */
const newer = '999.0.0';
let folder: WatchedFolder;
let flashed: FlashedMachine;
let machine: DiskMachine;

before(async () => {
  if (missing !== undefined) return;
  ensureImage();
  folder = watchedFolder('clusteros-disk-');
  const [tree, packages] = [join(folder.path, 'tree'), join(folder.path, 'packages.img')];
  buildPackages({ VERSION: newer, OUT: tree });
  await makeDisk(packages, { tree, sizeMib: packagesMib });
  flashed = flash({
    firmware: 'bios',
    uuid: 'a1f0c0de-1111-4222-8333-444455556669',
    second: { file: packages, format: 'raw', bus: 'virtio', serial: 'PACKAGES', isVolatile: true },
  });
  machine = flashed.machine;
  await machine.powerOn();
  await makeClusterOfOne(machine);
});
after(async () => {
  await flashed?.remove();
  folder?.remove();
});

/**
 * Returns the PIDs of the job and of the daemons that it needs. slurmctld is not included, because it stops if its lease expires while the
 * agent is not running.
 */
const running = () => machine.must('pidof slurmd && pidof munged && pidof sleep');

test('an upgrade restarts only the agent, and the running job continues', async () => {
  const long = { timeoutMs: clusterTimeoutMs };
  // sbatch can report an error although SLURM has accepted the job. "singleton" prevents a repeated job from running at the same time.
  const submit = 'sbatch --job-name=upgrade --dependency=singleton --output=/dev/null --wrap "exec sleep 1d"';
  await waitFor(async () => (await machine.run(['sh', '-c', submit])).exitCode === 0, {
    what: 'sbatch',
    ...long,
  });
  const hasBegun = async () => (await machine.run(['pidof', 'sleep'])).exitCode === 0;
  await waitFor(hasBegun, { what: 'the job', ...long });
  const [before, agent] = [await running(), await machine.must('systemctl show -P MainPID node-agent')];
  await machine.must('mount -o ro /dev/vda /mnt');
  await machine.must(`apt-get install --yes /mnt/clusteros_${newer}_amd64.deb`, long);
  await machine.must('clusterctl wait --for leader --timeout 850s', long);
  const { agent: now } = JSON.parse(await machine.must('clusterctl version -o json'));
  assert.equal(now.version, newer);
  assert.notEqual(await machine.must('systemctl show -P MainPID node-agent'), agent);
  assert.equal(await running(), before);
  assert.equal(await machine.must('cat /etc/clusteros/node.yaml | head -n 1'), firstSetting);
});

test('removing the package stops the agent, and the running job continues', async () => {
  const before = await running();
  await machine.must('apt-get remove --yes clusteros', { timeoutMs: clusterTimeoutMs });
  const programs = await machine.must(
    'ls -l /proc/[0-9]*/exe 2> /dev/null | grep -c /lib/clusteros/ || true',
  );
  assert.equal(programs, '0');
  assert.equal(await running(), before);
  const log = await machine.must('journalctl -u node-agent -n 30 --no-pager');
  assert.equal((await machine.run(['systemctl', 'is-active', 'node-agent'])).stdout, 'inactive\n', log);
});
