// The user's work during a soak, and the checker that counts what happened to it. The checker trusts only SLURM's commands and the files that
// the jobs write to the local disks, not ClusterOS.
import { asUser, linesOf, user } from '../cluster/cluster.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { waitFor } from '../wait-for.ts';

/** The cluster under a soak. */
export interface Soaked {
  readonly lab: Lab;
  /** The hosts of `lab` that are members. */
  readonly hosts: readonly Host[];
  readonly hasK3s: boolean;
  /** The hosts together submit one job in this time. The default is 2. */
  readonly secondsPerJob?: number;
  /** What the hosts' own slowness adds to the time that squeue may need after a fault. The default is 0. */
  readonly slackMs?: number;
}

const folder = '/var/tmp/soak';
const save = `echo saved >>/cluster/home/${user}/$1 || echo $1 >>${folder}/failed-writes`;
const sbatch = 'sbatch --parsable --mem=10 -D / -o /dev/null';

const scripts = {
  short: `echo $1 >>${folder}/ran; ${save}`,
  long: `echo $1 >>${folder}/ran; until [ -e ${folder}/end ]; do ${save}; sleep 1; done; echo $1 >>${folder}/finished`,
  // $1 is the pause in seconds.
  submit: `for ((n = 1; ; n++)); do
  [ -e ${folder}/end ] && break
  name=$HOSTNAME-$n
  if id=$(${sbatch} ${folder}/short $name 2>>${folder}/errors); then echo $name $id >>${folder}/acknowledged; else echo $name >>${folder}/refused; fi
  sleep $1
done`,
  // Probes overlap, so that one that hangs does not delay the next.
  probe: `until [ -e ${folder}/end ]; do { timeout 10 squeue >/dev/null 2>&1 && date +%s%3N >>${folder}/answers; } & sleep 1; done; wait`,
};

/** With k3s, a host has only one core for jobs. One host at each site then stays free, or no short job would run before the end. */
const withLongJob = ({ hosts, hasK3s }: Soaked) =>
  hosts.filter(({ name }) => !hasK3s || !['node-c', 'node-e'].includes(name));

export async function beginLoad(cluster: Soaked): Promise<void> {
  const { hosts, secondsPerJob = 2 } = cluster;
  for (const host of hosts) {
    await exec(host, `install -d -o ${user} ${folder}`);
    for (const [name, text] of Object.entries(scripts))
      host.writeFile(`${folder}/${name}`, `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  }
  for (const host of hosts) {
    if (withLongJob(cluster).includes(host))
      await exec(host, asUser(`${sbatch} -w ${host.name} ${folder}/long long-${host.name}`));
    for (const name of ['submit', 'probe'])
      await exec(
        host,
        `systemd-run --quiet --unit=${name} --uid=${user} ${folder}/${name} ${secondsPerJob * hosts.length}`,
      );
  }
  const areRunning = async () =>
    (await linesOf(hosts, `${folder}/ran`)).filter(isLong).length === withLongJob(cluster).length;
  await waitFor(areRunning, { what: 'the long jobs to start', timeoutMs: 60_000 });
}

const isLong = (name: string) => name.startsWith('long-');

/** Stops submitting, waits for the queue to empty, and counts. @param faultEndsMs the wall-clock time at which each fault ended */
export async function endLoad({ hosts }: Soaked, faultEndsMs: readonly number[]) {
  const [first] = hosts as [Host];
  const lines = (name: string) => linesOf(hosts, `${folder}/${name}`);
  const ranInTime = (await lines('ran')).filter(name => !isLong(name)).length;
  for (const host of hosts)
    await exec(host, `touch ${folder}/end; while systemctl is-active --quiet submit; do sleep 0.2; done`);
  const reasons = async () =>
    (await exec(first, ['squeue', '-h', '-o', '%r'], { timeoutMs: 120_000 })).split('\n').filter(Boolean);
  const isHeld = (reason: string) => /held/i.test(reason);
  // SLURM delays a requeued job by two minutes. A job that is still waiting after this timeout counts as lost.
  for (let tries = 0; tries < 100 && !(await reasons()).every(isHeld); tries++) await exec(first, 'sleep 2');
  const ran = await lines('ran');
  const acknowledged = (await lines('acknowledged')).map(line => line.split(' '));
  const held = (await reasons()).filter(isHeld).length;
  const answers = await Promise.all(
    hosts.map(async host => (await linesOf([host], `${folder}/answers`)).map(Number).sort((a, b) => a - b)),
  );
  const recoveryMs = faultEndsMs.map(endMs =>
    Math.max(
      ...answers.map(times => (times.find(atMs => atMs >= endMs) ?? Number.POSITIVE_INFINITY) - endMs),
    ),
  );
  const silentMs = answers.map(times =>
    times.reduce((sum, atMs, at) => sum + Math.max(0, atMs - (times[at - 1] ?? atMs) - 2000), 0),
  );
  return {
    jobs: acknowledged.length,
    lost: Math.max(0, acknowledged.filter(([name = '']) => !ran.includes(name)).length - held),
    held,
    /** The jobs that had not started when the faults ended. */
    late: Math.max(0, acknowledged.length - ranInTime),
    ranTwice: ran.length - new Set(ran).size,
    reusedIds: acknowledged.length - new Set(acknowledged.map(([, id]) => id)).size,
    killed: ran.filter(isLong).length - (await lines('finished')).length,
    failedWrites: (await lines('failed-writes')).length,
    refused: (await lines('refused')).length,
    errors: await lines('errors'),
    /** For each fault, the time from its end until squeue had answered on every host. */
    recoveryMs,
    /** The total time without an answer from squeue, on the worst host. */
    silentMs: Math.max(...silentMs),
  };
}
