// Three machines with accounts, firewalls and settings of their own make a cluster, and leave it again.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { shareFolders, startCleanMachines, succeeds, type } from '../../harness/release/clean-machines.ts';
import { missingForFleet } from '../../harness/release/site.ts';

const step = journey(missingForFleet());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
const before = new Map<Host, readonly string[]>();
after(async () => {
  await world?.lab.stop();
  world?.site.stop();
});

const packages =
  'dbus e2fsprogs iproute2 libnss-extrausers libpam-systemd login openssh-server procps sudo ufw'.split(' ');
const person = (name: string, uid: number) =>
  `useradd -m -s /bin/bash -u ${uid} ${name}; echo ${name} >/home/${name}/notes; chown ${name}: /home/${name}/notes`;
const as = (name: string, script: string) => `runuser -u ${name} -- bash -ec 'cd /; ${script}'`;
const invite = async () => (await succeeds(world.a, 'clusterctl invite')).stdout;
const login = (name: string, { ip }: Host, script: string) =>
  attempt(
    world.server,
    `ssh -i /root/key -o BatchMode=yes -o StrictHostKeyChecking=no -o LogLevel=ERROR ${name}@${ip} '${script}'`,
  );

/** One line for each account, file in /etc and /home, mount, unit, package, firewall rule and listening port. */
const stateOf = async (host: Host) =>
  (
    await asRoot(
      host,
      `cat /etc/passwd /etc/group | sed 's/^/account /'
find /etc /home -type f -exec md5sum {} + | awk '{ print "file", $2, $1 }'
find /etc /home / -maxdepth 1 -printf 'entry %p %u %m\\n'; find /etc /home -mindepth 2 -printf 'entry %p %u %m %l\\n'
findmnt -rn -o target | grep -v '^/run/user' | sed 's/^/mount /'
systemctl list-units --plain --no-legend --state=active,failed --type=service,socket,timer,mount | awk '$1 !~ /user|^ssh.service|hostnamed/ { print "unit", $1 }'
systemctl list-unit-files --no-legend --state=enabled,masked | awk '{ print "unit-file", $1, $2 }'
dpkg-query -W -f 'package \${Package}\\n'; ufw show added | sed 's/^/rule /'; nft list tables 2>/dev/null | grep clusteros || true
ss -Hlntu | awk '{ print "port", $1, $5 }'`,
    )
  ).split('\n');

/** The list in docs/machines.md. */
const leftovers = [
  /^account (munge|slurm|mysql|statd|_rpc|systemd-timesync|rdma):/,
  /^(file|entry) \/etc\/(passwd|group|g?shadow|sub[ug]id)-? /,
  /^(file|entry) \/etc\/(ld\.so\.cache|\.pwd\.lock|ufw\/user6?\.rules)/,
  /^entry \/(cluster\.old|scratch\.img) /,
  // Only carol on the second machine was given another UID.
  /^account carol:/,
];

async function assertAsBefore(host: Host): Promise<void> {
  const [was, is] = [new Set(before.get(host)), new Set(await stateOf(host))];
  const differences = [...was.symmetricDifference(is)].filter(
    line => !leftovers.some(each => each.test(line)),
  );
  assert.deepEqual(
    differences.map(line => `${was.has(line) ? '-' : '+'} ${line}`),
    [],
  );
}

step('init offers an account to the person who has run it', async () => {
  world = await startCleanMachines({ packages, ownSlurm: true });
  const { a, b, c, server, initLine } = world;
  const key = (await asRoot(server, "ssh-keygen -q -t ed25519 -N '' -f key; cat key.pub")).trim();
  await asRoot(
    a,
    `${person('alice', 1000)}; ${person('carol', 1001)}; ${as('carol', `mkdir ~/.ssh; echo ${key} >~/.ssh/authorized_keys`)}
echo ${key} >ada.pub; systemctl disable --now ssh.service; systemctl enable --now ssh.socket`,
  );
  await asRoot(b, `${person('bob', 1000)}; ${person('carol', 1002)}; ufw allow ssh; ufw --force enable`);
  await asRoot(
    c,
    `${person('erin', 1000)}; sed -i -E 's/^(passwd|group):.*/& extrausers/' /etc/nsswitch.conf
echo dave:x:30001:30001::/cluster/home/dave:/bin/bash >/var/lib/extrausers/passwd
echo 'AllowUsers erin carol' >/etc/ssh/sshd_config.d/lab.conf; systemctl reload ssh`,
  );
  for (const host of [a, b, c]) before.set(host, await stateOf(host));
  const { text } = await succeeds(a, `export SUDO_UID=1000; ${initLine} --no-tailscale`);
  await shareFolders(a);
  assert.match(text, /clusterctl user add alice/);
});

step('with ssh.socket, the first key works at once', async () => {
  await asRoot(world.a, 'clusterctl user add ada --ssh-key ada.pub');
  assert.equal((await login('ada', world.a, 'pwd')).text, '/cluster/home/ada\n');
});

step('ufw lets the members in, but only with consent', async () => {
  const { a, b } = world;
  const line = await invite();
  const refused = await type(b, line);
  assert.match(refused.text, /add rules to ufw.*add --yes/s);
  await assertAsBefore(b);
  assert.match((await succeeds(b, `${line} --yes`)).text, /has run its first job/);
  for (const host of [a, b]) assert.equal(await asRoot(host, 'srun -N2 hostname | sort'), 'node-a\nnode-b\n');
});

step(
  'a machine behind another firewall has not joined until a job runs, and the firewall is named',
  async () => {
    const { a, c } = world;
    await asRoot(c, 'iptables -A INPUT -i eth0 -p tcp --syn -m multiport ! --dports 22,7443 -j DROP');
    const { exitCode, text } = await type(c, await invite());
    assert.equal(exitCode, 6, text);
    assert.match(text, /a firewall keeps the other machines from connecting.*cannot run jobs/s);
    await asRoot(c, 'iptables -F INPUT');
    await untilOutput(
      a,
      'sacct -XnP --name clusteros-join --state CD -S now-1hour -E now -o nodelist',
      /node-c/,
    );
  },
);

step('AllowUsers is named, with the fix', async () => {
  const { a, c } = world;
  await untilStatus(a, /node-c: sshd refuses ada$.*did not pass\. Add ada to AllowUsers/ms);
  const { exitCode, text } = await attempt(a, 'clusterctl user add eve --ssh-key /root/ada.pub');
  assert.equal(exitCode, 6);
  assert.match(text, /add eve to AllowUsers/);
  await asRoot(c, "echo 'AllowUsers ada eve' >/etc/ssh/sshd_config.d/more.conf; systemctl reload ssh");
  await waitForHealthy(a);
  assert.equal((await login('eve', c, 'id -un')).text, 'eve\n');
});

step('a person from a directory service gets her shared home', async () => {
  await untilOutput(world.a, 'stat -c "%u %a" /cluster/home/dave', /^30001 700$/m);
});

step('a job never runs as somebody else', async () => {
  const { a, b } = world;
  const refused = await attempt(a, as('alice', 'srun -w node-b touch /var/tmp/ran'));
  assert.match(refused.text, /UID 1000 is alice on node-a, but bob on node-b, but erin on node-c/);
  // The controller has not heard of these two yet.
  await asRoot(a, 'useradd -u 1500 xia');
  await asRoot(b, 'useradd -u 1500 yan');
  await attempt(a, as('xia', 'sbatch --mem=10 -o /dev/null -w node-b --wrap "touch /var/tmp/ran"'));
  assert.notEqual(
    (await attempt(a, as('xia', 'srun --immediate=20 --mem=10 -w node-b touch /var/tmp/ran'))).exitCode,
    0,
  );
  await untilOutput(
    a,
    "squeue -h -t running,completing; squeue -h -o '%k' | grep -v 'UID 1500 is xia'; echo end",
    /^end\n$/,
  );
  assert.equal((await attempt(b, 'test -e /var/tmp/ran')).exitCode, 1);
  await asRoot(a, 'scancel --user xia; userdel xia');
  await asRoot(b, 'userdel yan');
  await waitForHealthy(a);
});

step('carol is adopted with her key, after a dry run has shown the change of her UID', async () => {
  const { a, b, c } = world;
  await asRoot(
    b,
    'mkdir /data /backup; touch /data/hers /backup/other; chown carol: /data/hers /backup/other',
  );
  const output = await followDocs('Adopt an existing account', shellOn(a, '/root'), {
    values: { atlas: 'node-a', borea: 'node-b' },
  });
  assert.match(
    output,
    /--dry-run\n.*adopt the account carol on node-a, with 1 SSH key.*change the UID of carol from 1002 to 1001.*node-b.*Nothing was changed/s,
  );
  assert.match(output, /clusterctl user copy-files carol node-b/);
  assert.equal(
    await asRoot(b, 'stat -c %u:%g /data/hers /home/carol/notes /backup/other'),
    '1001:1001\n1001:1001\n1002:1002\n',
  );
  await followDocs('Undo a change of owners', shellOn(b, '/root'));
  assert.equal(
    await asRoot(b, 'stat -c %u:%g /data/hers /home/carol/notes; rm -r /data /backup'),
    '1002:1002\n1001:1001\n',
  );
  for (const host of [a, b, c])
    assert.equal(
      (await login('carol', host, 'pwd; id -u; srun --mem=10 -N3 cat notes')).text,
      `/cluster/home/carol\n1001\n${'carol\n'.repeat(3)}`,
    );
});

step("a job has its user's groups of the machine that runs it", async () => {
  const { a, b } = world;
  await asRoot(a, 'gpasswd -a carol adm');
  assert.equal(
    (await login('carol', a, 'srun --mem=10 -w node-b id -Gn')).text,
    await asRoot(b, 'id -Gn carol'),
  );
  await asRoot(a, 'gpasswd -d carol adm');
});

step('a job is refused where its group has another meaning', async () => {
  const { a, b } = world;
  await asRoot(a, 'groupadd --gid 880 cards; gpasswd -a carol cards');
  await asRoot(b, 'groupadd --gid 880 docker');
  const { text } = await login(
    'carol',
    a,
    'sg cards -c "srun --immediate=60 --mem=10 -w node-b touch /var/tmp/ran"',
  );
  assert.match(text, /GID 880 is the group docker on node-b/);
  await login('carol', a, 'sg cards -c "sbatch --mem=10 -w node-b --wrap \\"touch /var/tmp/ran\\""');
  await untilOutput(a, "squeue -h -t pending -o '%k'", /GID 880 is the group docker on node-b/);
  assert.equal((await attempt(b, 'test -e /var/tmp/ran')).exitCode, 1);
  assert.equal((await login('carol', a, 'sg cards -c "srun --mem=10 -w node-a id -gn"')).text, 'cards\n');
  await asRoot(a, 'scancel --user carol; groupdel cards');
  await asRoot(b, 'groupdel docker');
  assert.equal((await login('carol', a, 'srun --quiet --mem=10 -w node-b hostname')).text, 'node-b\n');
  await waitForHealthy(a);
});

step('user remove asks, and cancels the waiting jobs', async () => {
  const { a } = world;
  await login('eve', a, 'sbatch --hold --wrap true; sbatch --hold --array 1-5 --wrap true');
  assert.match(
    (await attempt(a, 'clusterctl user remove eve')).text,
    /cancel 2 jobs of eve.*confirmation required/s,
  );
  await asRoot(a, 'clusterctl user remove eve --yes');
  await untilOutput(a, 'squeue -h | wc -l', /^0$/m);
  await waitForHealthy(a);
});

step("a machine's own tools do not give out the IDs of the cluster, and a clash is reported", async () => {
  const { a, b } = world;
  await asRoot(a, 'clusterctl project add vision --user ada; clusterctl project remove vision');
  const ids = await asRoot(
    b,
    'useradd guest; groupadd guests; id -u guest; getent group guests | cut -d: -f3',
  );
  assert.match(ids, /^\d{4}\n\d{4}\n$/);
  await asRoot(b, 'usermod --uid $(stat -c %u /cluster/home/eve) guest');
  await untilStatus(a, /node-b: guest has the UID \d+ of the removed eve/);
  await asRoot(b, 'userdel guest; groupdel guests');
  await waitForHealthy(a);
});

step('a setting that cannot take effect is not reported as in effect', async () => {
  const { exitCode, text } = await attempt(world.a, 'clusterctl user access grant ada@example.com viewer');
  assert.equal(exitCode, 6);
  assert.match(text, /not all can take effect.*only Tailscale/s);
});

step('each machine leaves, and is as it was before', async () => {
  const { a, b, c } = world;
  await login('ada', a, 'echo thesis >thesis.tex');
  for (const host of [c, b]) await asRoot(host, 'clusterctl leave --yes');
  await waitForHealthy(a);
  assert.equal((await login('ada', a, 'cat thesis.tex')).text, 'thesis\n');
  const said = await asRoot(a, 'clusterctl leave --yes 2>&1');
  assert.doesNotMatch(said, /Reading database|Purging|Processing triggers/);
  assert.equal(await asRoot(a, 'cat /lustre/lab/home/ada/thesis.tex'), 'thesis\n');
  await asRoot(c, 'rm /etc/ssh/sshd_config.d/more.conf');
  for (const host of [c, b, a]) await assertAsBefore(host);
});

step(
  'a machine whose owner has the UID of a user joins once he has logged out, and a purge cleans up too',
  async () => {
    const { a, b, initLine } = world;
    await asRoot(a, 'rm -r /lustre/lab/*');
    await succeeds(a, `export SUDO_UID=1000; ${initLine} --no-tailscale --no-mpi --no-accounting --yes`);
    await shareFolders(a);
    assert.match(await asRoot(a, 'getent passwd alice'), /:1000:.*\/cluster\/home\/alice:/);
    await asRoot(b, 'systemd-run --unit session --uid bob sleep infinity');
    const { exitCode, text } = await type(b, `${await invite()} --yes`);
    assert.equal(exitCode, 6, text);
    assert.match(text, /\/home\/bob: \d+ files .* will get the new ID.*because bob must get another UID/s);
    assert.equal(await asRoot(b, 'findmnt /cluster || pgrep slurmd || echo nothing'), 'nothing\n');
    await asRoot(b, 'systemctl stop session');
    await asRoot(a, 'clusterctl wait --for members=2 --for healthy');
    assert.equal(await asRoot(b, `stat -c '%u %U' /home/bob/notes; id -un 1000`), '10000 bob\nalice\n');
    await asRoot(a, 'apt-get purge --yes clusteros');
    const left =
      "pgrep -l 'slurm|munged'; findmnt /cluster; ls /etc/ssh/sshd_config.d; getent passwd alice | cut -d: -f6";
    assert.equal((await attempt(a, left)).text, '/home/alice\n');
  },
);
