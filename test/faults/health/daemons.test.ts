// Kills the daemons of a member, and unmounts its shared folders. The cluster must say so, and must repair itself.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { mariadbd } from '../../../src/integrations/slurm/accounting/database.ts';
import { slurmctld } from '../../../src/integrations/slurm/daemons/daemons.ts';
import { controllerOf, missingForSoak, untilSettled } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 900_000);
let lab: Lab;
/** The controller, which runs every daemon. */
let host: Host;
let others: readonly [Host, Host];
after(() => lab?.stop());

/** Each daemon with the arguments of pgrep(1) that find it. */
const daemons = {
  munged: '--exact munged',
  slurmd: '--exact "slurmd(-wlm)?"',
  slurmdbd: '--exact slurmdbd',
  MariaDB: '--exact mariadbd',
};

/** Kills a process, and waits until another one has replaced it. */
async function killAndAwait(on: Host, pattern: string): Promise<void> {
  const pid = (await exec(on, `pgrep --oldest ${pattern}`)).trim();
  await exec(on, `pkill -KILL ${pattern}`);
  await untilOutput(on, `pgrep ${pattern}`, new RegExp(`^(?!${pid}$)\\d+$`, 'm'));
}

test('three machines run SLURM with accounting and shared homes', async () => {
  lab = await startCluster(usualLab);
  host = await controllerOf(lab);
  others = lab.hosts.filter(each => each !== host) as [Host, Host];
  await runJobOn(host);
});

for (const [name, pattern] of Object.entries(daemons))
  test(`after ${name} is killed, the cluster becomes healthy again, and a job writes to /cluster`, async t => {
    const startMs = performance.now();
    await killAndAwait(host, pattern);
    const restartedS = secondsSince(startMs);
    await untilSettled(lab);
    t.diagnostic(`restarted after ${restartedS} s, healthy after ${secondsSince(startMs)} s`);
    await runJobOn(host);
  });

test('the accounting has every one of these jobs', async () => {
  const count = Object.keys(daemons).length + 1;
  await untilOutput(host, 'sacct -u ada -X -n -P -o state', new RegExp(`^(COMPLETED\\n){${count}}$`));
});

test('a daemon whose PID file names a process that has ended is replaced, and runs only once', async () => {
  for (const { program, pidFile } of [mariadbd, slurmctld]) {
    const pid = (await exec(host, `cat ${pidFile}`)).trim();
    await exec(host, `sh -c 'echo $$' >${pidFile}`);
    await untilOutput(host, `ps -o comm= -p ${pid} || echo ended`, /^ended/);
    await untilSettled(lab);
    // Debian's own MariaDB runs too.
    assert.equal(await exec(host, `ps -C ${program} -o unit:60= | grep -c ^clusteros-`), '1\n');
  }
  await runJobOn(host);
});

test('/cluster is mounted again while a shell is inside it, and a job that is launched meanwhile waits', async () => {
  const [worker] = others;
  // With WorkingDirectory=, systemd would stop the unit together with the mount.
  await exec(worker, 'systemd-run --quiet --unit=shell --uid=ada env --chdir=/cluster/home/ada sleep 900');
  await untilOutput(worker, 'pgrep --uid ada --exact sleep', /\d/);
  await exec(worker, 'umount --lazy /cluster');
  await runJobOn(worker);
  await exec(worker, 'systemctl stop shell');
  await untilSettled(lab);
});

test('members that create the same home folders at once lose no file', async () => {
  const folders = Array.from({ length: 100 }, (_, n) => ({
    path: `/cluster/race/${n}`,
    kind: 'service',
    id: 65_534,
  }));
  for (const each of lab.hosts)
    each.writeFile(
      '/run/race/input.json',
      JSON.stringify({ shared: { folder: '/cluster', isMount: true }, folders }),
    );
  const race =
    'node-agent task create-folders /run/race & for n in {0..99}; do until touch /cluster/race/$n/$(hostname); do [ -n "$(jobs -r)" ] || break; done; done; wait';
  await exec(host, 'mkdir /cluster/race');
  await Promise.all(lab.hosts.map(each => attempt(each, race)));
  assert.equal(await exec(host, 'ls /cluster/race/*/* | wc -l'), '300\n');
});
