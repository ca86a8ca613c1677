// Times clusterctl as a user of a cluster with three members, beside an empty Node.js and etcdctl on the same machine. They take turns.
import { copyFileSync } from 'node:fs';
import { asUser } from '../../test/harness/cluster/cluster.ts';
import { untilWorks } from '../../test/harness/cluster/large-cluster.ts';
import { startCluster, usualLab } from '../../test/harness/cluster/start.ts';
import { exec } from '../../test/harness/exec.ts';
import { outputOf } from '../testbed/debian-package.ts';
import { logProgress } from '../testbed/progress.ts';

const runs = 41;

const commands = {
  node: "node -e ''",
  etcdctl: 'etcdctl member list',
  members: 'clusterctl members',
  status: 'clusterctl status',
  job: 'clusterctl job show $job',
  completion: 'clusterctl complete-words -- member show n',
} as const;
type Samples = Record<keyof typeof commands, number[]>;

/** Resolves with the milliseconds of each run. */
export async function measureCommands(): Promise<Samples> {
  const lab = await startCluster(usualLab);
  try {
    // Only the soak needs the library that slows down disks.
    for (const each of lab.hosts) await exec(each, 'rm /etc/ld.so.preload');
    const host = lab.host('node-b');
    copyFileSync(process.execPath, host.outside('/usr/local/bin/node'));
    for (const name of ['etcd', 'etcdctl'])
      copyFileSync(outputOf('which', name), host.outside(`/usr/local/bin/${name}`));
    await exec(host, 'systemd-run etcd --data-dir /var/tmp/etcd');
    await untilWorks(host, 'etcd', ['etcdctl', 'endpoint', 'health']);
    const job = await exec(host, asUser("cd; sbatch --parsable --time=60 --wrap 'echo started; sleep 3000'"));
    await untilWorks(host, 'the job', asUser(`clusterctl job show ${job.trim()} | grep -x '  started'`));
    logProgress(`${runs} times: ${Object.values(commands).join('; ')}`);
    const round = Object.values(commands).map(command => `time ${command} &>/dev/null`);
    const script = `set -e; job=${job.trim()}; TIMEFORMAT=%R; for _ in {1..${runs}}; do ${round.join('; ')}; done 2>&1`;
    const seconds = (await exec(host, asUser(script), { timeoutMs: 600_000 })).trim().split('\n');
    const samplesOf = (column: number) =>
      seconds.filter((_, at) => at % round.length === column).map(each => 1000 * Number(each));
    return Object.fromEntries(
      Object.keys(commands).map((name, column) => [name, samplesOf(column)]),
    ) as Samples;
  } finally {
    await lab.stop();
  }
}
