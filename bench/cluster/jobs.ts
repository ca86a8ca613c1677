// Compares short jobs on ClusterOS with the same jobs on a SLURM that was set up by hand, with its defaults. Both have three nodes and no
// accounting, and take turns. Only ClusterOS has shared homes and scratch space, and the SLURM of a release instead of Debian's.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { asUser, user } from '../../test/harness/cluster/cluster.ts';
import { installDeb } from '../../test/harness/cluster/installed-package.ts';
import { untilWorks } from '../../test/harness/cluster/large-cluster.ts';
import { startCluster, usualLab } from '../../test/harness/cluster/start.ts';
import { exec } from '../../test/harness/exec.ts';
import type { Host } from '../../test/harness/lab/host.ts';
import { ownSlurmFile, ownSlurmNeeds } from '../../test/harness/slurm/own-slurm.ts';
import { logProgress } from '../testbed/progress.ts';

/** Milliseconds on ClusterOS, and on plain SLURM. */
export type Pair = readonly [ours: number[], plain: number[]];

async function startPlainSlurm(hosts: readonly Host[]): Promise<void> {
  const [first] = hosts as [Host];
  const key = randomBytes(128).toString('base64');
  const shape = /CPUs=.*RealMemory=\d+/.exec(await exec(first, 'slurmd -C'))?.[0];
  // The hosts have no control groups, and no DNS.
  const conf = `ClusterName=plain
SlurmctldHost=${first.name}(${first.ip})
SlurmUser=slurm
StateSaveLocation=/var/lib/slurm/slurmctld
ProctrackType=proctrack/linuxproc
${hosts.map(({ name, ip }) => `NodeName=${name} NodeAddr=${ip} ${shape}`).join('\n')}
PartitionName=main Nodes=ALL Default=YES
`;
  for (const host of hosts) {
    host.writeFile('/etc/slurm/slurm.conf', conf);
    host.writeFile('/etc/hosts', hosts.map(({ ip, name }) => `${ip} ${name}\n`).join(''));
    const units = host === first ? 'munge slurmctld slurmd' : 'munge slurmd';
    await exec(
      host,
      `echo ${key} >/etc/munge/munge.key; useradd -u 20000 ${user}; systemctl restart ${units}`,
    );
  }
  await untilWorks(first, 'plain SLURM', ['srun', '--immediate=5', '--nodes=3', 'true']);
}

export async function measureJobs(): Promise<Readonly<Record<'srun' | 'hooked' | 'sbatch' | 'array', Pair>>> {
  const slurm = await ownSlurmFile();
  const prepare = async (host: Host) => (host.name < 'node-d' ? await installDeb(host, slurm) : undefined);
  const lab = await startCluster({
    ...usualLab,
    hosts: 6,
    accounting: false,
    packages: ownSlurmNeeds,
    prepare,
  });
  try {
    // Only the soak needs the library that slows down disks.
    for (const host of lab.hosts) await exec(host, 'rm /etc/ld.so.preload');
    await startPlainSlurm(lab.hosts.slice(3));
    const logins = [lab.host('node-b'), lab.host('node-e')];
    const compare = async (runs: number, pauseMs: number, command: string): Promise<Pair> => {
      logProgress(`${runs} times: ${command}`);
      const samples: Pair = [[], []];
      for (let run = 0; run < runs; run++)
        for (const [at, host] of logins.entries()) {
          const timed = asUser(`TIMEFORMAT=%R; { time ${command} >/dev/null 2>&1; } 2>&1`);
          samples[at]?.push(1000 * Number(await exec(host, timed, { timeoutMs: 3_600_000 })));
          await sleep(pauseMs);
        }
      return samples;
    };
    const reconfigure = async (...lines: readonly string[]) => {
      for (const host of lab.hosts.slice(3))
        await exec(host, `printf '%s\\n' ${lines.join(' ')} >>/etc/slurm/slurm.conf`);
      await exec(lab.host('node-d'), 'scontrol reconfigure');
      await untilWorks(lab.host('node-d'), 'plain SLURM', ['srun', '--immediate=5', '--nodes=3', 'true']);
    };
    const sbatch = 'sbatch --output=/dev/null --wrap=true';
    const srun = await compare(41, 200, 'srun true');
    const held = await compare(41, 50, `${sbatch} --hold`);
    for (const host of logins) await exec(host, `scancel --user=${user}`);
    // By default, SLURM starts the next batch jobs only every three seconds.
    await reconfigure('SchedulerParameters=batch_sched_delay=0');
    // sbatch --wait looks only every 32 seconds.
    const untilEmpty = 'while [ -n "$(squeue --noheader)" ]; do sleep 0.5; done';
    const array = await compare(1, 0, `{ ${sbatch} --array=1-1000 && ${untilEmpty}; }`);
    for (const host of lab.hosts.slice(3))
      host.writeFile('/etc/slurm/job_container.conf', 'AutoBasePath=true BasePath=/var/spool/jobs\n');
    await reconfigure('PrologFlags=Contain', 'JobContainerType=job_container/tmpfs');
    return { srun, hooked: await compare(41, 200, 'srun true'), sbatch: held, array };
  } finally {
    await lab.stop();
  }
}
