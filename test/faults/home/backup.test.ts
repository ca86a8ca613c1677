// Backups with the real restic, up to the loss of all three disks.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { untilHealthy } from '../../harness/cluster/agent-service.ts';
import { atHome, loginPackages, missingForSoak, untilSettled } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { fillHome, homeListing, type People, startLab } from '../../harness/cluster/people.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { must } from '../../harness/command.ts';
import { configureLine } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { compileShim } from '../../harness/lab/shim.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForSoak());
let people: People;
let lab: Lab;
after(() => lab?.stop());

const ada = (script: string) => people.ssh('ada', people.b, script);

test('the first backup starts at once', async () => {
  people = await startLab();
  ({ lab } = people);
  await exec(
    people.a,
    'clusterctl user add bob --ssh-key /root/key.pub; clusterctl user set ada --shares 3 --group vision',
  );
  await ada(fillHome);
  await exec(
    people.a,
    'clusterctl backup set /mnt/backup/lab --yes; clusterctl backup password >/root/password',
  );
  await untilStatus(
    people.c,
    /backup +ok +the last backup is less than an hour old; read back less than an hour ago/,
  );
});

test('a backup disk that is in fstab but not mounted is refused', async () => {
  const { a, c } = people;
  await exec(a, "cp /etc/fstab /root/fstab; echo 'LABEL=usb /mnt/backup ext4 nofail 0 2' >>/etc/fstab");
  for (const command of ['set /mnt/backup/other', 'now'])
    assert.match(
      (await attempt(a, `clusterctl backup ${command}`)).text,
      /nothing is mounted at \/mnt\/backup/,
    );
  assert.equal(await exec(a, 'ls /mnt/backup'), 'lab\n');
  await untilStatus(c, /DEGRADED.*nothing is mounted/s);
  await exec(a, 'cp /root/fstab /etc/fstab; clusterctl backup now');
});

test('a huge sparse file is left out and named', async () => {
  await ada('truncate -s 15T x');
  assert.match(await exec(people.a, 'clusterctl backup now'), /lacks "\/cluster\/home\/ada\/x"/);
  await untilStatus(people.c, /^backup +warning .*\/cluster\/home\/ada\/x/m);
  await ada('rm x');
  await exec(people.a, 'clusterctl backup now');
});

test("a user's links lead neither the backup nor the restore out of her home", async () => {
  const { a, b, login, ssh } = people;
  const saved = await exec(a, 'restic --no-cache -r /mnt/backup/lab -p /root/password ls -l latest');
  assert.match(saved, /shadow -> \/etc\/shadow/);
  assert.doesNotMatch(saved, /passwd|\.clusteros-shared|\.staging/);
  for (const what of ['../bob', '--user bob', '--all', 'notes --to ../bob'])
    assert.match(
      (await login('ada', b, `clusterctl backup restore ${what}`)).text,
      /only files in \/cluster\/home\/ada/,
    );
  await exec(a, 'mkdir /opt/victim; echo safe >/opt/victim/file');
  const state = async () =>
    `${await exec(a, 'ls -la --full-time /opt/victim')}${await ssh('bob', b, 'ls -ld .; ls -lA')}`;
  const before = await state();
  for (const target of ['/opt/victim', '../bob'])
    for (const what of ['data/planted', '. --overwrite --yes']) {
      await ada(`rm -rf data; ln -s ${target} data; ln -sf /opt/victim/file notes`);
      await login('ada', b, `clusterctl backup restore ${what}`);
      assert.equal(await state(), before);
    }
  assert.equal(await ada('cat data/planted notes; rm data.conflict-*'), 'code\nold\n');
});

test('a restore that failed halfway can be repeated', async () => {
  const { a, b, login } = people;
  const before = await homeListing(b);
  const pack = (await exec(a, 'ls -S /mnt/backup/lab/data/*/* | head -n 1')).trim();
  await exec(a, `cp -a ${pack} /root/pack; dd if=/dev/zero of=${pack} bs=1k seek=2900 count=1 conv=notrunc`);
  await ada('rm -rf data');
  assert.equal((await login('ada', b, 'clusterctl backup restore data')).exitCode, 1);
  await exec(a, `cp -a /root/pack ${pack}`);
  await ada('clusterctl backup restore data');
  assert.equal(await homeListing(b), before);
});

test('a restore runs as its user, who cannot read its secrets, and one that is killed can be repeated', async () => {
  const { a, b, login, ssh } = people;
  const before = await homeListing(b);
  const restoring = login('ada', b, 'rm -r data; clusterctl backup restore data');
  const find =
    'for _ in {1..3000}; do pkill -STOP --uid ada -x restic && break; sleep 0.02; done; pgrep --uid ada -x restic';
  const pid = (await exec(a, find)).trim();
  const prying = await ssh(
    'ada',
    a,
    `cat /proc/${pid}/environ || true; ls /proc/${pid}/cwd/ || true; strace -p ${pid} || true`,
  );
  assert.equal(prying.match(/Permission denied|not permitted/g)?.length, 3, prying);
  await exec(a, 'systemctl kill --signal=KILL "clusteros-task-restore-*"');
  assert.match((await restoring).text, /interrupted/);
  await exec(a, 'clusterctl backup now');
  assert.match(await ada('clusterctl backup restore data'), /An interrupted restore had chosen this backup/);
  assert.equal(await homeListing(b), before);
});

test('a full or unreachable target is reported', async () => {
  const { a, c, outside } = people;
  outside.writeFile('/root/.ssh/authorized_keys', await exec(a, 'cat /root/key.pub'));
  await exec(a, `clusterctl backup set sftp:root@${outside.ip}:/srv/backup --ssh-key /root/key`);
  assert.equal(await ada('rm notes; clusterctl backup restore notes >/dev/null 2>&1; cat notes'), 'old\n');
  await exec(outside, 'systemctl stop ssh');
  assert.equal((await attempt(a, 'clusterctl backup now')).exitCode, 1);
  await untilStatus(c, /DEGRADED.*the backup failed: .*sftp/s);
  await exec(a, 'mkdir /mnt/small; mount -t tmpfs -o size=1M,mode=700 none /mnt/small');
  assert.match((await attempt(a, 'clusterctl backup set /mnt/small')).text, /the target is full/);
  await untilStatus(c, /DEGRADED.*the target is full/s);
});

test('the nightly backup starts by itself', async () => {
  const { a } = people;
  await exec(a, configureLine('backup', '{ repository: /mnt/backup/lab }'));
  await untilStatus(
    a,
    /backup +ok +the last backup is less than an hour old; read back less than an hour ago\n/,
  );
  const count = async () => (await exec(a, 'clusterctl backup list --no-headers')).split('\n').length;
  const before = await count();
  await exec(
    a,
    configureLine('backup', "{ repository: /mnt/backup/lab, at: '$(date -d '+70 seconds' +%H:%M)' }"),
  );
  await waitFor(async () => (await count()) > before, { what: 'the nightly backup', timeoutMs: 240_000 });
  await untilOutput(a, 'clusterctl operations --no-headers | grep -c running', /^0/);
});

test('a clock that is 400 days ahead for a minute deletes nothing, and does not stop the backups', async () => {
  const { a } = people;
  const { shim, remove } = compileShim('clock-ahead');
  a.writeFile('/usr/lib/clock-ahead.so', readFileSync(shim));
  remove();
  const preload = '[Service]\nEnvironment=LD_PRELOAD=/usr/lib/clock-ahead.so CLOCK_AHEAD_FILE=/run/ahead\n';
  a.writeFile('/run/systemd/system/node-agent.service.d/clock.conf', preload);
  await people.ssh('ada', a, 'touch /scratch/ada/fresh');
  await exec(a, 'systemctl daemon-reload; systemctl restart node-agent');
  await untilHealthy(a);
  const list = () => exec(a, 'ls /mnt/backup/lab/snapshots');
  const before = await list();
  await exec(a, `echo ${400 * 86_400} >/run/ahead`);
  await untilOutput(people.b, 'clusterctl service show backup', /clock of node-a has jumped/);
  // The cleaner runs when the agent starts.
  await exec(a, 'systemctl restart --no-block node-agent; sleep 45; rm /run/ahead');
  await untilSettled(lab);
  assert.equal(await list(), before);
  await exec(a, 'test -e /scratch/ada/fresh');
  await exec(
    a,
    configureLine('backup', "{ repository: /mnt/backup/lab, at: '$(date -d '+70 seconds' +%H:%M)' }"),
  );
  await waitFor(async () => (await list()) !== before, { what: 'the nightly backup', timeoutMs: 240_000 });
  await untilOutput(a, 'clusterctl operations --no-headers | grep -c running', /^0/);
});

test('after the loss of all disks, a new cluster restores the users, the settings, the files and the history', async t => {
  const { a } = people;
  await exec(a, 'clusterctl member share set --login-memory 3G --yes');
  await exec(a, 'clusterctl project add study --user ada bob');
  await ada('echo late | tee late >../../projects/study/late; srun --mem=10 -J history true');
  await untilOutput(a, 'sacct -a -X -n -o jobname,state', /history +COMPLETED/);
  await exec(people.c, 'systemctl stop node-agent');
  await untilStatus(a, /node-c was shut down/);
  assert.doesNotMatch(await exec(a, 'clusterctl backup now'), /lacks/);
  const state = async (host: Host) =>
    `${await exec(host, 'clusterctl user list; clusterctl member share list; cd /cluster; stat -c "%n %u %g %A" home/* projects/* projects/*/*')}${await homeListing(host)}`;
  const before = await state(a);
  const kept = mkdtempSync(join(tmpdir(), 'clusteros-backup-'));
  t.after(() => rmSync(kept, { recursive: true }));
  must('cp', ['-a', a.outside('/mnt/backup'), a.outside('/root/password'), kept]);
  await lab.stop();

  lab = await startCluster({ members: 0, packages: loginPackages });
  const [first, second] = lab.hosts as [Host, Host];
  for (const host of lab.hosts) await exec(host, 'echo clusterName: renamed >>/etc/clusteros/node.yaml');
  for (const host of lab.hosts) await exec(host, 'systemctl start --no-block node-agent');
  await untilHealthy(first);
  must('cp', ['-a', join(kept, 'backup'), join(kept, 'password'), first.outside('/mnt')]);
  assert.match((await attempt(first, 'clusterctl backup set /mnt/other')).text, /do not share their folders/);
  const output = await followDocs('Restore a lost cluster', shellOn(first, '/mnt'));
  t.diagnostic(output);
  assert.doesNotMatch(output, /Nothing was changed/);
  assert.equal(await state(second), before);
  await untilSettled(lab);
  await runJobOn(second);
  const jobs = 'sacct -a -X -n -P -S 2020-01-01 -o jobid,user,jobname,state';
  const history = await untilOutput(second, jobs, /\|ada\|history\|COMPLETED\n\d+\|ada\|wrap\|COMPLETED\n$/);
  assert.equal(
    new Set(history.match(/^\d+/gm)).size,
    history.match(/^\d+/gm)?.length,
    'a job ID was used again',
  );
  await exec(first, 'clusterctl backup now');
  const old = JSON.parse(await atHome(second, 'clusterctl backup list -o json')).at(-1).id;
  assert.equal(
    await atHome(second, `rm notes; clusterctl backup restore notes --backup ${old} >/dev/null; cat notes`),
    'old\n',
  );
});
