// The demo on three machines with systemd and the built package. It checks what it shows, so `make test` runs it too.
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { membersOn } from '../agents/agent-host.ts';
import { installDeb } from '../cluster/installed-package.ts';
import { untilBooted } from '../cluster/systemd-cluster.ts';
import { configureLine } from '../configure.ts';
import { treeWith } from '../lab/debian-tree.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { controllerSeenBy } from '../slurm/slurm-controller.ts';
import { queueKept, untilEndedOnce, untilJob } from '../slurm/slurm-queue.ts';
import { run, show, step } from './terminal.ts';

const checkout = join(import.meta.dirname, '../../..');
const packageFolder = join(checkout, 'build/demo');
/** What `clusteros` depends on, and SLURM. */
const machinePackages =
  'btrfs-progs iproute2 libatomic1 munge nftables procps slurm-client slurmctld slurmd systemd'.split(' ');
const failoverSeconds = 5;

/** Builds the package, unless no source has changed since the last demo. Resolves with its path. */
async function currentPackage(): Promise<string> {
  const sums = join(packageFolder, 'SHA256SUMS');
  const sources = ['src', 'deploy', 'proto', 'docs', 'package.json', 'package-lock.json'];
  const changed = () =>
    execFileSync('find', [...sources, '-newer', sums, '-print', '-quit'], { cwd: checkout });
  if (!existsSync(sums) || changed().length > 0)
    await promisify(execFile)(process.execPath, ['deploy/package/build.ts'], {
      cwd: checkout,
      env: { ...process.env, OUT: packageFolder },
    });
  return String(execFileSync('sh', ['-c', 'ls -t "$0"/clusteros_*.deb | head -n 1', packageFolder])).trim();
}

/** @param onLab gets the lab as soon as it exists, to stop or keep it */
export async function tour(mayBeKept: boolean, onLab: (lab: Lab) => void): Promise<void> {
  const [lab, deb] = await step(
    'building the package, and booting three machines with Debian 13',
    async () => {
      const building = currentPackage();
      const started = await Lab.start({ hosts: 3, tree: treeWith('trixie', machinePackages), mayBeKept });
      onLab(started);
      return [started, await building] as const;
    },
  );
  const [a, b, c] = lab.hosts as [Host, Host, Host];
  await step('installing the package', () =>
    Promise.all(lab.hosts.map(host => untilBooted(host).then(() => installDeb(host, deb)))),
  );
  await step('creating the cluster on node-a', async () => {
    await run(a, 'clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi');
    await run(a, configureLine('slurm', `{ failoverSeconds: ${failoverSeconds} }`));
  });
  await step('node-b and node-c join, and ada gets an account', async () => {
    await Promise.all([b, c].map(async host => run(host, await run(a, 'clusterctl invite'))));
    await run(a, 'clusterctl user add ada && clusterctl wait --for healthy --for members=3');
  });
  await show(a, 'clusterctl members');
  assert.equal((await show(b, 'srun -N3 hostname | sort', 'ada')).match(/^node-/gm)?.length, 3);

  const leader = lab.host((await membersOn(a)).find(({ role }) => role === 'leader')?.name ?? '');
  const own = leader === b ? c : b;
  const submit = async (options: string) =>
    (await show(own, `sbatch --parsable -w ${own.name} ${options}`, 'ada')).trim();
  const first = await submit("-J train --wrap 'until [ -e enough ]; do sleep 1; done'");
  const second = await submit(`-J evaluate -d afterok:${first} --wrap 'echo evaluated >result'`);
  await step('waiting until the other machines have a copy of the queue', async () => {
    await untilJob(own, first, /JobState=RUNNING/);
    await queueKept(lab.host(await controllerSeenBy(own)), first, 2);
  });
  await step(
    `the leader ${leader.name} loses power. SLURM moves after ${failoverSeconds} s here, and after 30 s by default`,
    async () => {
      await lab.powerOff(leader.name);
      await controllerSeenBy(own, { except: leader.name });
    },
  );
  assert.match(await show(own, 'clusterctl members'), new RegExp(`^${leader.name} +dead`, 'm'));
  assert.match(await show(own, 'squeue', 'ada'), /(?=.* train +ada +R )(?=.* evaluate +ada +PD )/s);
  await step('the first job ends, and the second one runs', async () => {
    await run(own, 'touch enough', 'ada');
    for (const job of [first, second]) await untilEndedOnce(own, job);
  });
  assert.equal(await show(own, 'cat result', 'ada'), 'evaluated\n');
  if (!mayBeKept) return;
  await step(`${leader.name} boots again`, async () => {
    await lab.powerOn(leader.name);
    await run(own, 'clusterctl wait --for healthy');
  });
}
