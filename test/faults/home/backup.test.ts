// Backups with the real restic and GlusterFS, up to the loss of all three disks.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { topFolder } from '../../../src/integrations/restic/restic.ts';
import { untilHealthy } from '../../harness/cluster/agent-service.ts';
import { loginPackages, missingForSoak, shell, untilSettled } from '../../harness/cluster/cluster.ts';
import { installPackage } from '../../harness/cluster/installed-package.ts';
import { attempt, runJobOn, untilStatus } from '../../harness/cluster/observe.ts';
import { fillHome, homeListing, type People, startLab } from '../../harness/cluster/people.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { must } from '../../harness/command.ts';
import { configureLine } from '../../harness/configure.ts';
import { Guide, shellOn } from '../../harness/guide.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak());
const guide = new Guide('faults/home/backup.test.ts');
let people: People;
let lab: Lab;
after(() => lab?.stop());

const ada = (script: string) => people.ssh('ada', people.b, script);

test('the first backup starts at once', async () => {
  people = await startLab();
  ({ lab } = people);
  await shell(
    people.a,
    'clusterctl user add bob --ssh-key /root/key.pub; clusterctl user set ada --shares 3 --group vision',
  );
  await ada(fillHome);
  await shell(people.a, 'clusterctl backup set /mnt/backup/lab; clusterctl backup password >/root/password');
  await untilStatus(people.c, /backup +ok +the last backup is less than an hour old/);
});

test("a user's links lead neither the backup nor the restore out of her home", async () => {
  const { a, b, login, ssh } = people;
  const saved = await shell(a, 'restic --no-cache -r /mnt/backup/lab -p /root/password ls -l latest');
  assert.match(saved, /shadow -> \/etc\/shadow/);
  assert.doesNotMatch(saved, /passwd|\.glusterfs/);
  for (const what of ['../bob', '--user bob', '--all', '/etc/shadow'])
    assert.match(
      (await login('ada', b, `clusterctl backup restore ${what}`)).text,
      /only files in \/home\/ada/,
    );
  await shell(a, 'mkdir /opt/victim; echo safe >/opt/victim/file');
  const state = async () =>
    `${await shell(a, 'ls -la --full-time /opt/victim')}${await ssh('bob', b, 'ls -ld .; ls -lA')}`;
  const before = await state();
  for (const target of ['/opt/victim', '../bob'])
    for (const what of ['data/planted', '. --overwrite --yes']) {
      await ada(`rm -rf data; ln -s ${target} data; ln -sf /opt/victim/file notes`);
      await login('ada', b, `clusterctl backup restore ${what}`);
      assert.equal(await state(), before);
    }
  assert.equal(await ada('cat data/planted notes'), 'code\nold\n');
});

test('a restore that failed halfway can be repeated', async () => {
  const { a, b, login } = people;
  const before = await homeListing(b);
  const pack = (await shell(a, 'ls -S /mnt/backup/lab/data/*/* | head -n 1')).trim();
  await shell(a, `cp -a ${pack} /root/pack; dd if=/dev/zero of=${pack} bs=1k seek=2900 count=1 conv=notrunc`);
  await ada('rm -rf data');
  assert.equal((await login('ada', b, 'clusterctl backup restore data')).exitCode, 1);
  await shell(a, `cp -a /root/pack ${pack}`);
  await ada('clusterctl backup restore data; rm -f data/*.incomplete-*');
  assert.equal(await homeListing(b), before);
  // This restic is killed while it writes.
  const killed = `#!/bin/sh\ncase "$*" in *--target*) install -m 600 /dev/null ${topFolder}/home/ada/notes; exit 137 ;; esac\nexec /usr/bin/restic "$@"`;
  a.writeFile('/usr/local/bin/restic', killed, { mode: 0o755 });
  assert.equal((await login('ada', b, 'rm notes; clusterctl backup restore notes')).exitCode, 1);
  await shell(a, 'rm /usr/local/bin/restic');
  await ada('test ! -s notes; clusterctl backup restore notes');
  assert.equal(await homeListing(b), before);
});

test('a full or unreachable target is reported', async () => {
  const { a, c, outside } = people;
  outside.writeFile('/root/.ssh/authorized_keys', await shell(a, 'cat /root/key.pub'));
  await shell(a, `clusterctl backup set sftp:root@${outside.ip}:/srv/backup --ssh-key /root/key`);
  await shell(outside, 'systemctl stop ssh');
  assert.equal((await attempt(a, 'clusterctl backup now')).exitCode, 1);
  await untilStatus(c, /DEGRADED.*the backup failed: .*sftp/s);
  await shell(a, 'mkdir /mnt/small; mount -t tmpfs -o size=1M,mode=700 none /mnt/small');
  assert.match((await attempt(a, 'clusterctl backup set /mnt/small')).text, /the target is full/);
  await untilStatus(c, /DEGRADED.*the target is full/s);
});

test('the nightly backup starts by itself', async () => {
  const { a } = people;
  await shell(
    a,
    configureLine('backup', "{ repository: /mnt/backup/lab, at: '$(date -d '+80 seconds' +%H:%M)' }"),
  );
  await untilStatus(a, /backup +ok +the last backup is less than an hour old\n/);
});

test('after the loss of all disks, a new cluster restores the users, the settings and the homes', async t => {
  const { a } = people;
  await shell(a, 'clusterctl member share set --login-memory 3G --yes');
  // While a copy is missing, the backup reads the volume.
  await ada('echo late >late');
  await shell(people.c, 'systemctl stop node-agent');
  await untilStatus(a, /node-c was shut down/);
  await shell(a, 'clusterctl backup now');
  const state = async (host: Host) =>
    `${await shell(host, 'clusterctl user list; clusterctl member share list; ls -ln --time-style=+ /home | cut -c-25 | tail -n +2')}${await homeListing(host)}`;
  const before = await state(a);
  const kept = mkdtempSync(join(tmpdir(), 'clusteros-backup-'));
  t.after(() => rmSync(kept, { recursive: true }));
  must('cp', ['-a', a.outside('/mnt/backup'), a.outside('/root/password'), kept]);
  await lab.stop();

  lab = await Lab.start({ hosts: 3, tree: debianTree('trixie', loginPackages) });
  const [first, second] = lab.hosts as [Host, Host];
  for (const host of lab.hosts) await untilBooted(host);
  await installPackage(lab.hosts);
  for (const host of lab.hosts) await shell(host, 'systemctl start --no-block node-agent');
  await untilHealthy(first);
  must('cp', ['-a', join(kept, 'backup'), join(kept, 'password'), first.outside('/mnt')]);
  const output = await guide.follow('Restore a lost cluster', shellOn(first, '/mnt'));
  t.diagnostic(output);
  assert.doesNotMatch(output, /Nothing was changed/);
  assert.equal(await state(second), before);
  await untilSettled(lab);
  await runJobOn(second);
  guide.assertFinished();
});
