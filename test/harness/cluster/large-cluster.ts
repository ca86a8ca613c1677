// Brings up a cluster of many members from the built package, in the two phases that bench/cluster measures.
import { setTimeout as sleep } from 'node:timers/promises';
import { configureLine } from '../configure.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { waitFor } from '../wait-for.ts';
import { asUser, user } from './cluster.ts';
import { startCluster } from './start.ts';

const phaseTimeoutMs = 20 * 60_000;

/** Each agent reserves all of its image on this computer's disk. Thirty of the usual size would take 120 GB. */
const smallScratch =
  'truncate --size=0 /scratch.img; truncate --size=128M /scratch.img; mkfs.btrfs --quiet --mixed /scratch.img';

/** Boots hosts that have the package and the settings of one cluster without accounting. Their agents do not run yet. */
export async function prepareMembers(count: number): Promise<Lab> {
  const lab = await startCluster({
    hosts: count,
    members: 0,
    // The image does not start Debian's own database either. It hangs if it is stopped while it starts.
    beforeInstall: hosts => onAll(hosts, 'systemctl start mariadb; systemctl disable --now mariadb'),
    prepare: host => exec(host, `${smallScratch}; systemctl enable node-agent`),
  });
  await exec(lab.host('node-a'), "ssh-keygen -q -t ed25519 -N '' -f /root/key");
  return lab;
}

export const onAll = (hosts: readonly Host[], script: string) =>
  Promise.all(hosts.map(host => exec(host, ['bash', '-ec', script], { timeoutMs: phaseTimeoutMs })));

/** Repeats a command until it succeeds. The pause keeps the waiting from slowing down what it waits for. */
export async function untilWorks(host: Host, what: string, argv: readonly string[]): Promise<void> {
  let output = '';
  const works = async () => {
    const { exitCode, stdout, stderr } = await host.run(argv, { timeoutMs: phaseTimeoutMs });
    output = `${stdout}${stderr}`;
    if (exitCode !== 0) await sleep(1000);
    return exitCode === 0;
  };
  await waitFor(works, { what, timeoutMs: phaseTimeoutMs, explain: () => output });
}

/** The time limit frees the nodes if slurmctld has missed the end of srun. */
const jobOn = ({ length }: readonly Host[], command: string) =>
  `timeout --kill-after=10 60 srun --nodes ${length} --mem=10 --time=2 --immediate=5 ${command}`;

/** Waits until a job has run on all these hosts at once. */
const untilJobRuns = (hosts: readonly Host[]) =>
  untilWorks(hosts[0] as Host, `a job on ${hosts.length} members`, ['sh', '-c', jobOn(hosts, 'true')]);

/** More agents at once would starve each other on two cores. The later batches also share the cores with the agents that already run. */
const agentsAtOnce = { first: 16, later: 5 };

/** Starts the agents in batches, and waits until a job has run on all. */
export async function startAgents(hosts: readonly Host[]): Promise<void> {
  for (let started = 0; started < hosts.length;) {
    const end = started + (started === 0 ? agentsAtOnce.first : agentsAtOnce.later);
    await onAll(hosts.slice(started, end), 'systemctl start --no-block node-agent');
    await untilJobRuns(hosts.slice(0, end));
    started = end;
  }
}

/** Waits until a job of the user has written to her home folder from all these hosts, and the accounting has its record. */
export async function untilJobWrites(hosts: readonly Host[]): Promise<void> {
  const [first] = hosts as [Host];
  const write = jobOn(hosts, `--job-name=write sh -c 'hostname >/cluster/home/${user}/$SLURMD_NODENAME'`);
  await untilWorks(first, `a write from ${hosts.length} members`, asUser(write));
  const isRecorded = 'timeout 10 sacct --allusers --name=write --format=state | grep -q COMPLETED';
  await untilWorks(first, 'the record of the job', ['sh', '-c', isRecorded]);
}

/** Asks for shared homes, accounting and a user, as an operator would. */
export async function addServices(first: Host): Promise<void> {
  // With the exit codes 6 and 7, the command has only stopped waiting. The caller waits for the result.
  for (const line of [
    'clusterctl home set /lustre/lab --yes',
    configureLine('slurm', '{ accounting: { enabled: true } }'),
    `clusterctl user add ${user} --ssh-key /root/key.pub`,
  ])
    await onAll([first], `${line} || [[ $? == [67] ]]`);
}
