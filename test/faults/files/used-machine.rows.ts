// Machines and labs that have had homes of their own.
import assert from 'node:assert/strict';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { homeListing } from '../../harness/cluster/people.ts';
import { refused } from '../../harness/files/commands.ts';
import { inLogin, makeDesktop } from '../../harness/files/desktop.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import { scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

export function usedMachineRows(row: Row): void {
  row("a used desktop joins, hides none of its files, and its accounts move nobody's", async tools => {
    const { a, d, inject, shows, undo } = tools;
    const state = async () =>
      `${await homeListing(a)}${await asRoot(a, 'stat -c "%n %U" /cluster/home/*; ls -A /home')}`;
    const before = await state();
    const [ada, bob] = (await asRoot(a, 'id -u ada bob')).split('\n');
    await makeDesktop(d);
    // Two accounts have each other's UIDs in the cluster.
    await asRoot(
      d,
      `useradd -m -u ${bob} ada; useradd -m -u ${ada} bob; echo local >~ada/file; mkdir -p /cluster/data; echo theirs >/cluster/data/file`,
    );
    d.writeFile('/root/line', await asRoot(a, 'clusterctl invite'));
    await refused(d, 'sh /root/line', RegExp(`change the UID of ada from ${bob}`), 2);
    await asRoot(d, 'userdel ada; userdel bob');
    const join = await d.spawn(['script', '-qec', 'sh /root/line', '/dev/null'], { input: '\n' });
    undo(() => asRoot(a, `clusterctl member remove ${d.name} --force --yes`));
    await shows(a, 'folder-in-use', { reporter: d.name, args: { what: /^\/cluster\/data / } });
    await untilOutput(d, 'id -u ada bob; cat /root/snap.log', RegExp(`^${ada}\n${bob}\nget`));
    join.kill('SIGKILL');
    assert.equal(join.stdout.filter(line => line.includes('This machine has a desktop')).length, 1);
    assert.equal((await askJson(a, `member show ${d.name}`)).tags.kind, 'workstation');
    assert.equal(await asRoot(d, 'cat /cluster/data/file snap.log'), 'theirs\nget system homedirs\n');

    // The accounts come back, as after a restore of /etc.
    await inject(
      scripted(d, {
        cause: `systemctl stop node-agent; sed -i 's/^ada:x:${ada}/ada:x:${bob}/; s/^bob:x:${bob}/bob:x:${ada}/' /etc/passwd
mv /cluster/data /srv; systemctl start node-agent`,
        proof: `test $(id -u ada) = ${bob}; mountpoint /cluster`,
      }),
    );
    await shows(a, 'user-clash', { reporter: d.name, args: { name: 'ada', own: String(bob) } });
    assert.equal(await asRoot(d, inLogin('owner', 'pwd; sudo cat /home/ada/file')), '/home/owner\nlocal\n');
    assert.equal(await state(), before);
  });

  row('a lab that shares /home itself keeps its homes there', async ({ a, b }) => {
    await followDocs('clusterctl user add cem --home /home/cem', shellOn(a, '/root'));
    assert.equal(await asRoot(b, 'runuser -l cem -c pwd'), '/home/cem\n');
  });
}
