// A user fills the small system disk of the SLURM controller.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import {
  asUser,
  controllerOf,
  loginPackages,
  missingForSoak,
  untilSettled,
} from '../../harness/cluster/cluster.ts';
import { untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 600_000);
let lab: Lab;
let host: Host;
after(() => lab?.stop());

/** Puts the folders of the agent and SLURM on one ext4 file system of 3 GB. */
const smallSystemDisk = `truncate --size=3G /disk.img; mkfs.ext4 -q /disk.img; mkdir /disk; mount -o loop /disk.img /disk
for folder in /var/lib/slurm /var/lib/clusteros /var/spool /var/tmp; do
  mkdir -p $folder /disk$folder; cp -a $folder/. /disk$folder; mount --bind /disk$folder $folder
done`;

test("SLURM saves its queue and its accounts in root's reserve while a user keeps the system disk full", async () => {
  lab = await startCluster({
    ...usualLab,
    packages: loginPackages,
    prepare: each => exec(each, smallSystemDisk),
  });
  host = await controllerOf(lab);
  const agent = () => exec(host, 'systemctl show -P MainPID node-agent');
  const before = await agent();
  const fill = 'for size in 100M 1M 4k; do while fallocate -l $size /var/tmp/fill$((++n)); do :; done; done';
  await host.spawn(asUser(`for _ in {1..300}; do ${fill} 2>/dev/null; sleep 0.5; done`));
  await untilStatus(host, /the system disk is full, and ada has [\d.]+ GiB in \/var\/tmp/);
  await exec(host, asUser(`sbatch --wait --mem=10 -J full -w ${host.name} -o /dev/null --wrap true`));
  await untilOutput(
    host,
    'sacct -anX --name=full -o state; df --output=avail /disk',
    /COMPLETED\s+Avail\s+0\n/,
  );
  // slurmstepd and slurmd write these files as root.
  const reserve = async () => Number(await exec(host, 'stat -fc %f /disk'));
  const blocks = await reserve();
  const onHost = `srun --mem=10 -w ${host.name}`;
  await host.run(
    asUser(`${onHost} --label -o /var/tmp/fill%t sh -c 'yes $(printf %0900d 0) | head -c 300M'`),
    { timeoutMs: 240_000 },
  );
  await exec(host, 'install -m 666 /dev/null /var/tmp/fill-of-root0');
  await host.run(
    asUser(`${onHost} --label -o /var/tmp/fill-of-root%t sh -c 'yes $(printf %0900d 0) | head -c 60M'`),
    { timeoutMs: 240_000 },
  );
  const copy = await host.run(
    asUser(
      `head -c 100M /dev/urandom >/tmp/big; salloc --mem=10 -w ${host.name} sbcast /tmp/big /var/tmp/fill-copy`,
    ),
    { timeoutMs: 240_000 },
  );
  assert.match(copy.stderr, /REQUEST_FILE_BCAST/);
  const usedMib = ((blocks - (await reserve())) * 4096) / 2 ** 20;
  assert.ok(usedMib < 30, `${usedMib} MiB of the reserve are gone`);
  assert.doesNotMatch(await exec(host, `sinfo -hn ${host.name} -o %T`), /drain/);
  await exec(host, 'pkill --uid ada; sleep 1; rm /var/tmp/fill*');
  await untilSettled(lab);
  assert.equal(await agent(), before);
});
