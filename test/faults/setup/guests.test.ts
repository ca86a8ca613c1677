// Machines that have the package join, leave and begin again. Nobody inherits a job or a file, and nothing is deleted.
import assert from 'node:assert/strict';
import { sharedPath } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { newMachines, startCluster } from '../../harness/cluster/start.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { assertExits } from './commands.ts';

const init = 'clusterctl init --no-tailscale --no-shared-homes --no-mpi';
const leave = 'clusterctl leave --yes --keep-packages';
const as = (host: Host, user: string, script: string) => asRoot(host, `runuser -l ${user} -c '${script}'`);
const joinLine = async (member: Host) =>
  `env ${(await asRoot(member, 'clusterctl invite')).trim()} --yes 2>&1`;

/** node-a is the cluster of its owner alice. Each of the other machines belongs to one row. */
async function start() {
  const lab = await startCluster({ ...newMachines, hosts: 5 });
  const a = lab.host('node-a');
  await asRoot(a, `useradd -m -u 1000 alice; SUDO_UID=1000 ${init} --no-accounting --yes`);
  await asRoot(a, `clusterctl home set ${sharedPath} --yes`);
  return { lab, members: [a] };
}

const row = sharedCluster({ start });

/** The user gets the UID 20000, and leaves a private file in each place. */
async function beginCluster(host: Host, user: string, options = ''): Promise<void> {
  await asRoot(host, `${init} ${options}; clusterctl user add ${user}`);
  await untilOutput(host, `ls -d /scratch/${user}`, /^\/scratch/);
  await as(host, user, `umask 077; id -u | tee own /scratch/${user}/own >/var/tmp/own`);
}

row(
  'the next cluster has no former job and gives out no former ID, unless it is restored or joined',
  async ({ d, e, undo }) => {
    // These clusters are not the one that the harness waits for.
    undo(() => Promise.all([d, e].map(host => asRoot(host, 'systemctl stop node-agent'))));
    await Promise.all([
      beginCluster(d, 'ada'),
      beginCluster(e, 'carl', '--no-accounting').then(() => asRoot(e, leave)),
    ]);
    await as(d, 'ada', 'srun true; sbatch --hold --wrap "echo of-ada"');
    await asRoot(d, 'clusterctl backup export old.json; cp /etc/clusteros/cluster.key old.key');
    assert.match(await asRoot(d, leave), /\/var\/lib\/slurm\/former-\S+: the queue/);

    await asRoot(
      d,
      `${init}; clusterctl user add bob; clusterctl project add vision; clusterctl wait --for healthy`,
    );
    assert.equal(await asRoot(d, 'id -u bob; getent group vision'), '20001\nvision:x:20002:\n');
    assert.equal(await asRoot(d, 'squeue -h'), '');
    assert.equal(await as(d, 'bob', 'srun id -un'), 'bob\n');
    assert.doesNotMatch(await untilOutput(d, 'sacct -anP -S now-1day -o uid', /20001/), /20000/);
    assert.equal(await asRoot(d, 'grep -rl of-ada /var/lib/slurm/former-*/slurmctld/hash.* | wc -l'), '1\n');
    await assertExits(2, d, 'clusterctl user add eve --uid 20000', /owns the files of ada/);

    await asRoot(d, `${leave}; cp old.key /etc/clusteros/cluster.key; ${init} --no-accounting`);
    await asRoot(d, 'clusterctl backup restore --file old.json --yes; clusterctl wait --for healthy');
    assert.equal(await as(d, 'ada', 'cat own /scratch/ada/own /var/tmp/own'), '20000\n'.repeat(3));

    assert.match(await asRoot(e, await joinLine(d)), /former-carl: \/var\/tmp/);
    await waitForHealthy(d);
    assert.equal(await asRoot(e, 'id -u ada'), '20000\n');
    await untilOutput(e, 'ls -d /scratch/ada', /^\/scratch/);
    const readable = 'find /cluster /scratch /var/tmp -name own -readable 2>/dev/null; echo end';
    assert.equal(await as(e, 'ada', readable), 'end\n');
    const his = 'cat /cluster/home/carl/own /scratch/.former/carl~20000/own /var/tmp/own';
    assert.equal(await asRoot(e, his), '20000\n'.repeat(3));
  },
);

row(
  'a machine whose owner has the UID of a user joins once he has logged out',
  async ({ a, b, inject, undo }) => {
    await asRoot(b, 'useradd -m -u 1000 bob; install -o bob /dev/null /home/bob/notes');
    const logOut = await inject(
      scripted(b, {
        cause: 'systemd-run --unit session --uid bob sleep infinity',
        proof: 'pgrep -u bob',
        cure: 'systemctl stop session',
      }),
    );
    undo(() => asRoot(b, leave));
    await assertExits(
      6,
      b,
      await joinLine(a),
      /\/home\/bob: \d+ files .* will get the new ID.*bob must get another UID/s,
    );
    assert.equal(
      await asRoot(b, 'findmnt /cluster || ls /etc/slurm/slurm.conf 2>/dev/null || echo nothing'),
      'nothing\n',
    );
    await logOut();
    await asRoot(a, 'clusterctl wait --for members=2 --for healthy');
    assert.equal(await asRoot(b, "stat -c '%u %U' /home/bob/notes; id -un 1000"), '10000 bob\nalice\n');
  },
);

row(
  'a machine behind a firewall has not joined until a job runs, and after its removal it is told the way back',
  async ({ a, c, inject, shows, undo }) => {
    const open = await inject(
      scripted(c, {
        cause: 'iptables -A INPUT -i eth0 -p tcp --syn -m multiport ! --dports 22,7443 -j DROP',
        proof: 'iptables -S INPUT | grep DROP',
        cure: 'iptables -F INPUT',
      }),
    );
    undo(() => asRoot(c, leave));
    await assertExits(6, c, await joinLine(a), /cannot run jobs/);
    await shows(a, 'firewall-blocks', { reporter: c.name });
    await open();
    assert.equal(await asRoot(a, 'srun -Q -D / --mem=10 -w node-c hostname'), 'node-c\n');

    await asRoot(a, 'clusterctl member remove node-c --yes --force');
    await untilOutput(c, 'systemctl is-active node-agent', /failed/);
    const line = await joinLine(a);
    await assertExits(1, c, line, /has removed this machine.*\n.*apt-get purge clusteros/);
    await asRoot(c, 'apt-get purge --yes clusteros');
    await installDeb(c);
    assert.match(await asRoot(c, line), /has run its first job/);
  },
);

row('a purge stops the services, and gives the owner her own home back', async ({ a, spend }) => {
  spend();
  const home = 'getent passwd alice | cut -d: -f6';
  assert.equal(await asRoot(a, home), '/cluster/home/alice\n');
  await asRoot(a, 'apt-get purge --yes clusteros');
  const left = `pgrep -l 'slurm|munged'; findmnt /cluster; ls /etc/ssh/sshd_config.d; ${home}`;
  assert.equal((await attempt(a, left)).text, '/home/alice\n');
});
