// Checks that clusteros-slurm, which is built on Debian 11, limits jobs with the control groups of a real kernel.
import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { makeDeb } from '../../../deploy/package/deb.ts';
import { slurmPackage } from '../../../deploy/slurm/package.ts';
import { downloadSources } from '../../../deploy/slurm/sources.ts';
import { cacheFolder } from '../../harness/cache-folder.ts';
import { installAgents, untilHealthy } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import { jobTimeoutMs } from '../../harness/image/limits.ts';
import { slurmMachine } from '../../harness/image/machine-root.ts';
import { Rack } from '../../harness/image/rack.ts';
import { missingForImage } from '../../harness/image/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

/** A Debian 12 machine whose own SLURM was replaced by ours. */
async function buildRack(): Promise<Rack> {
  using work = mkdtempDisposableSync(join(tmpdir(), 'clusteros-slurm-'));
  const slurm = await slurmPackage(downloadSources(work.path), ownArchitecture, join(cacheFolder, 'slurm'));
  makeDeb(slurm, { work: join(work.path, 'work'), out: work.path, epoch: 1, compression: 'zstd' });
  const customizations = [
    `cp ${work.path}/clusteros-slurm_*.deb "$1/tmp/slurm.deb"`,
    'chroot "$1" apt-get install --yes /tmp/slurm.deb',
    // These remove resolv.conf.
    ...slurmMachine.customizations,
  ];
  return await Rack.build(1, 2, { ...slurmMachine, name: 'ownslurm', customizations });
}

testUnless(missingForImage())('our SLURM limits the cores and the memory of a job', async t => {
  const rack = await buildRack();
  t.after(() => rack.remove());
  const machine = rack.machine('node-a');
  await machine.powerOn();
  await installAgents([machine]);
  await untilHealthy(machine);
  assert.match(
    await exec(machine, ['sh', '-c', 'dpkg -S $(readlink /proc/$(pidof slurmd)/exe)']),
    /^clusteros-slurm:/,
  );
  const runJob = (option: string, script: string) =>
    machine.run(['runuser', '-u', 'games', '--', 'srun', '--chdir=/', option, 'sh', '-c', script], {
      timeoutMs: jobTimeoutMs,
    });
  assert.equal((await runJob('--cpus-per-task=1', 'taskset -pc 0-1 $$ >/dev/null; nproc')).stdout, '1\n');
  const greedy = `perl -e 'my $x = "x" x (300 << 20); print "had it all\\n"'`;
  const killed = await runJob('--mem=50M', greedy);
  assert.equal(killed.stdout, '');
  assert.match(killed.stderr, /oom.kill|Out Of Memory/);
  assert.equal((await runJob('--mem=700M', greedy)).stdout, 'had it all\n');
});
