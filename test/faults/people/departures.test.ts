// A person leaves the lab: what her expiry and her removal end on each machine, and what an old file or a backup cannot bring back.
import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { newMachines, startCluster } from '../../harness/cluster/start.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey();
let lab: Lab;
let [a, b] = [] as unknown as [Host, Host];

const ssh = (user: string, to: string) =>
  `ssh -q -i /root/${user} -o StrictHostKeyChecking=no -o BatchMode=yes ${user}@${to}`;
const as = (user: string, to: string, script: string) =>
  asRoot(a, `${ssh(user, to)} bash -el <<'LOGIN'\n${script}\nLOGIN`);
/** The arguments of the `sleep` commands that run on a host. Each stands for one way to keep a program running. */
const sleepers = `ps -C sleep -o args= | awk '$2 ~ /^900/ { print $2 }' | sort | xargs`;
const modes = 'stat -c %a /home/carol /home/owner /home/shared | xargs';

/** Leaves behind an open login, a detached program, a root shell, a user service, and what cron would have started. */
async function settleIn(user: string, host: Host): Promise<void> {
  await asRoot(host, `loginctl enable-linger ${user}; systemd-run --uid=${user} sleep 9005`);
  await as(
    user,
    host.ip,
    `setsid sh -c 'trap "" TERM HUP; exec sleep 9002' </dev/null &>/dev/null &
sudo setsid sleep 9003 </dev/null &>/dev/null &
mkdir -p .config/systemd/user
printf '[Service]\nExecStart=sleep 9004\n[Install]\nWantedBy=default.target\n' >.config/systemd/user/mine.service
systemctl --user enable --now mine`,
  );
  await asRoot(a, `systemd-run ${ssh(user, host.ip)} sleep 9001`);
  await untilOutput(host, sleepers, /9001 9002 9003 9004 9005/);
}

step('the setup says which homes are open, and closes them if that is agreed', async () => {
  lab = await startCluster({ ...newMachines, hosts: 2 });
  [a, b] = lab.hosts as [Host, Host];
  for (const host of [a, b])
    await asRoot(
      host,
      `useradd -m -u 1001 carol; useradd -m -u 1000 owner; install -d -o owner /home/shared
chmod 755 /home/carol /home/owner; echo secret >/home/owner/diary`,
    );
  const init = 'clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi';
  const warning =
    /every user of the cluster will be able to read files in \/home\/carol \(mode 755\) and \/home\/owner /;
  assert.match(await asRoot(a, `${init} --dry-run --yes 2>&1`), warning);
  const said = await asRoot(a, `${init} 2>&1`);
  assert.match(said, warning);
  assert.match(said, /run: chmod o= \/home\/carol \/home\/owner$/m);
  assert.equal(await asRoot(a, modes), '755 755 755\n');
  b.writeFile('/root/join', `env ${await asRoot(a, 'clusterctl invite')}`);
  assert.match(await asRoot(b, "echo | script -qec 'sh /root/join' /dev/null"), /Close them.*Closed them/s);
  assert.equal(await asRoot(b, modes), '750 750 755\n');
  await waitForHealthy(a);
  await asRoot(
    a,
    `for name in bob carol dana; do
  ssh-keygen -q -t ed25519 -N '' -C $name@laptop -f $name
  clusterctl user add $name --ssh-key $name.pub --group sudo --yes
done`,
  );
  assert.equal(await as('bob', b.ip, 'cat /home/owner/diary 2>/dev/null || echo closed'), 'closed\n');
});

step('an expiry ends her logins and her workspaces, but not her batch job', async () => {
  await settleIn('dana', b);
  await as('dana', b.ip, `sbatch --mem=10 -w node-b -D / -o /dev/null -J train --wrap 'sleep 9006'`);
  await as('dana', a.ip, 'clusterctl workspace start --machine node-a --mem 200M --time 1:00:00');
  await untilOutput(b, sleepers, /9006/);
  assert.equal(await asRoot(a, 'squeue -h -t R -w node-a -o %u'), 'dana\n');
  await asRoot(a, 'clusterctl user set dana --expires 2020-01-01');
  assert.equal(await asRoot(b, sleepers), '9006\n');
  await untilOutput(a, "squeue -h -o '%j %T'", /^train RUNNING\n$/);
  assert.equal(await asRoot(b, 'systemctl list-units --failed --no-legend "user*"'), '');
  await asRoot(a, 'clusterctl user set dana --expires none');
  assert.equal(await as('dana', b.ip, 'scancel --me; echo welcome'), 'welcome\n');
  await asRoot(a, 'clusterctl user remove dana --yes');
});

step('an account that the machine had before keeps its programs, and the command says so', async () => {
  await asRoot(b, 'systemd-run --unit=desktop --uid=carol sleep 9008');
  for (const command of ['set carol --expires 2020-01-01', 'remove carol --yes']) {
    const said = await asRoot(a, `clusterctl user ${command}`);
    assert.match(said, /carol keeps an account that ClusterOS has not created, .* on node-a and node-b/);
    assert.equal(await asRoot(b, 'systemctl is-active desktop; id -nG carol'), 'active\ncarol\n');
  }
  await asRoot(b, 'systemctl stop desktop');
});

step('a removal ends everything, also on a machine that was off, and names the rest', async () => {
  await asRoot(
    a,
    `clusterctl user access grant bob@example.com administrator --account bob || [ $? = 6 ]
clusterctl user access grant robert@example.com administrator || [ $? = 6 ]
install -D -m 600 bob.pub .ssh/authorized_keys
clusterctl config show >last-week.yaml; clusterctl backup export last-week.json`,
  );
  for (const host of [a, b]) {
    await settleIn('bob', host);
    await asRoot(host, 'install -D -o bob /dev/null /var/spool/cron/crontabs/bob; sync');
  }
  await lab.powerOff(b.name);
  await untilOutput(a, 'clusterctl members node-b', /dead/);
  const said = await asRoot(a, 'clusterctl user remove bob --yes');
  assert.match(said, /have no account, and stay: robert@example.com \(administrator\)\./);
  assert.match(said, /root keeps an SSH key of bob on node-a:/);
  assert.match(said, /node-b did not answer/);
  await lab.powerOn(b.name);
  await untilBooted(b);
  await untilOutput(b, 'id bob 2>&1 || true', /no such user/);
  for (const host of [a, b])
    assert.equal(
      await asRoot(
        host,
        `${sleepers}; find /var/lib/systemd/linger /var/spool/cron -type f; ls /var/backups/clusteros-schedules`,
      ),
      '\n20000-bob\n',
    );
  await waitForHealthy(a);
});

step("last week's file and last week's backup bring him back only by name", async () => {
  const apply = 'clusterctl config apply -f /root/last-week.yaml --yes';
  for (const command of [apply, 'clusterctl backup restore --file /root/last-week.json --yes']) {
    assert.match(
      await asRoot(a, `${command} --dry-run`),
      /reinstate what was removed from bob: the account, the group sudo, the SSH key bob@laptop/,
    );
    const { exitCode, text } = await attempt(a, command);
    assert.equal(exitCode, 2, text);
    assert.match(text, /add --reinstate bob$/m);
  }
  assert.equal((await attempt(a, 'id bob')).exitCode, 1);
  await asRoot(a, `${apply} --reinstate bob || [ $? = 6 ]`);
  assert.equal(await as('bob', b.ip, 'sudo id -un'), 'root\n');
});

step('a machine that leaves has its homes as before', async () => {
  await asRoot(b, 'chmod 700 /home/carol; clusterctl leave --yes --keep-packages');
  assert.equal(await asRoot(b, modes), '700 755 755\n');
});
