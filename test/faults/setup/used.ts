// A cluster of two machines with accounts, a firewall and settings of their own, and its end. node-c stays clean.
import assert from 'node:assert/strict';
import { attempt } from '../../harness/cluster/observe.ts';
import { shortenWaits } from '../../harness/cluster/short-waits.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { shareFolders, succeeds, type } from '../../harness/release/clean-machines.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { startWithRelease, type World } from './served.ts';

export type Used = Awaited<ReturnType<typeof startUsed>>;

const packages =
  'dbus e2fsprogs iproute2 libnss-extrausers libpam-systemd login openssh-server procps sudo ufw'.split(' ');

export const person = (name: string, uid: number) =>
  `useradd -m -s /bin/bash -u ${uid} ${name}; echo ${name} >/home/${name}/notes; chown ${name}: /home/${name}/notes`;
export const as = (name: string, script: string) => `runuser -u ${name} -- bash -ec 'cd /; ${script}'`;

/** One line for each account, file in /etc and /home, mount, unit, package, firewall rule and listening port. */
const listState = `cat /etc/passwd /etc/group | sed 's/^/account /'
find /etc /home -type f -exec md5sum {} + | awk '{ print "file", $2, $1 }'
find /etc /home / -maxdepth 1 -printf 'entry %p %u %m\\n'; find /etc /home -mindepth 2 -printf 'entry %p %u %m %l\\n'
findmnt -rn -o target | grep -v '^/run/user' | sed 's/^/mount /'
systemctl list-units --plain --no-legend --state=active,failed --type=service,socket,timer,mount | awk '$1 !~ /user|^ssh.service|hostnamed/ { print "unit", $1 }'
systemctl list-unit-files --no-legend --state=enabled,masked | awk '{ print "unit-file", $1, $2 }'
dpkg-query -W -f 'package \${Package}\\n'; ufw show added | sed 's/^/rule /'; nft list tables 2>/dev/null | grep clusteros || true
ss -Hlntu | awk '{ print "port", $1, $5 }'`;
const stateOf = async (host: Host) => new Set((await asRoot(host, listState)).split('\n'));

/** The list in docs/machines.md. */
const leftovers = [
  /^account (munge|slurm|mysql|statd|_rpc|systemd-timesync|rdma):/,
  /^(file|entry) \/etc\/(passwd|group|g?shadow|sub[ug]id)-? /,
  /^(file|entry) \/etc\/(ld\.so\.cache|\.pwd\.lock|ufw\/user6?\.rules)/,
  /^entry \/(cluster\.old|scratch\.img) /,
  // Only carol on the second machine was given another UID.
  /^account carol:/,
];

async function changesOn(host: Host, before: ReadonlySet<string>): Promise<string[]> {
  return [...before.symmetricDifference(await stateOf(host))]
    .filter(line => !leftovers.some(each => each.test(line)))
    .map(line => `${host.name} ${before.has(line) ? '-' : '+'} ${line}`);
}

async function setUp({ a, b, server, served }: World) {
  const key = (await asRoot(server, "ssh-keygen -q -t ed25519 -N '' -f key; cat key.pub")).trim();
  const everywhere = `${person('lee', 1200)}; echo ${key} >key.pub`;
  await asRoot(
    a,
    `${everywhere}; ${person('alice', 1000)}; ${person('carol', 1001)}
${as('carol', `mkdir ~/.ssh; echo ${key} >~/.ssh/authorized_keys`)}
systemctl disable --now ssh.service; systemctl enable --now ssh.socket`,
  );
  await asRoot(
    b,
    `${everywhere}; ${person('bob', 1000)}; ${person('carol', 1002)}; ufw allow ssh; ufw --force enable
sed -i -E 's/^(passwd|group):.*/& extrausers/' /etc/nsswitch.conf
echo dave:x:30001:30001::/cluster/home/dave:/bin/bash >/var/lib/extrausers/passwd`,
  );
  const before = { a: await stateOf(a), b: await stateOf(b) };
  // A purge deletes the drop-in for this.
  await shortenWaits(a);
  const login = (name: string, { ip }: Host, script: string) =>
    attempt(
      server,
      `ssh -i /root/key -o BatchMode=yes -o StrictHostKeyChecking=no -o LogLevel=ERROR ${name}@${ip} '${script}'`,
    );

  const init = await succeeds(a, `export SUDO_UID=1000; ${served.line} --no-mpi`);
  await shareFolders(a);
  await asRoot(a, 'clusterctl user add ada --ssh-key key.pub');
  const firstLogin = (await login('ada', a, 'pwd')).text;
  const withoutConsent = { ...(await type(b, init.stdout)), changes: await changesOn(b, before.b) };
  await shortenWaits(b);
  await succeeds(b, `${init.stdout} --yes`);
  await waitForHealthy(a);
  return {
    members: [a, b],
    before,
    /** Runs a script through SSH, from a computer outside the cluster. */
    login,
    /** What happened during the setup. */
    seen: {
      init: init.text.replace(/invite1_\S+/, '...'),
      spentLine: init.stdout,
      firstLogin,
      withoutConsent,
    },
  };
}

export const startUsed = () => startWithRelease({ packages }, setUp);

export function leaveRow(row: Row<Used>): void {
  row('each machine leaves, and is as it was before', async ({ a, b, site, before, login, spend }) => {
    spend();
    site.publish('debian', [{ name: 'lab-tool' }]);
    await asRoot(a, 'clusterctl package add lab-tool');
    await login('ada', a, 'echo thesis >thesis.tex');
    await followDocs('Leave the cluster', shellOn(b, '/root'));
    await waitForHealthy(a);
    assert.equal((await login('ada', a, 'srun -Q --mem=10 cat thesis.tex')).text, 'thesis\n');
    assert.doesNotMatch(await asRoot(a, 'clusterctl leave --yes 2>&1'), /Reading database|Purging/);
    assert.equal(await asRoot(a, 'cat /lustre/lab/home/ada/thesis.tex'), 'thesis\n');
    assert.deepEqual([...(await changesOn(b, before.b)), ...(await changesOn(a, before.a))], []);
  });
}
