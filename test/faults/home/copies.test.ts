// The three copies of the shared folders: when a machine is reinstalled or renumbered, and when the copies disagree.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { atHome, missingForSoak, shell } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { Guide, shellOn } from '../../harness/guide.ts';
import { asRoot, joinCluster, newFullLab, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 1_200_000);
const guide = new Guide('faults/home/copies.test.ts');
const copy = '/srv/clusteros/home/home/ada';
const sum = 'find . -type f -exec sha256sum {} + | sort | md5sum';
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;
after(() => lab?.stop());

/** Once the cluster is healthy, every copy must have all files, without any further wait. */
async function assertThreeCopies(): Promise<void> {
  await waitForHealthy(a);
  const wanted = await atHome(a, sum);
  for (const each of lab.hosts) assert.equal(await shell(each, `cd ${copy}; ${sum}`), wanted, each.name);
}

/** Keeps a file open on `a`, and syncs a line at a time. The result ends the writer, and checks that no write has failed. */
async function startWriter(): Promise<() => Promise<void>> {
  const script =
    'exec 3>>log; until [ -e /tmp/stop ]; do echo x >&3 && sync log || echo failed; sleep 0.2; done';
  await shell(a, 'rm -f /tmp/stop');
  const writing = atHome(a, `exec 2>&1; ${script}`).catch(String);
  return async () => {
    await shell(a, 'touch /tmp/stop');
    assert.equal(await writing, '');
  };
}

test('three members have a copy', async () => {
  lab = await newFullLab(3);
  [a, b, c] = lab.hosts as [Host, Host, Host];
  await atHome(a, 'mkdir -p data/deep; for n in {1..40}; do echo $n >data/deep/$n; done');
  await assertThreeCopies();
});

test('a dead member that is reinstalled at the same address gets a copy again, and status warns until then', async () => {
  const stopWriter = await startWriter();
  await lab.powerOff(c.name);
  await untilStatus(a, /node-c has not responded/);
  await untilOutput(a, 'clusterctl member remove node-c --yes --no-rotate --timeout 2m', /Removed node-c/);
  assert.doesNotMatch((await attempt(a, 'clusterctl status')).text, /^home +ok/m);
  await untilStatus(a, /^home +warning .*only two copies/m);
  await c.erase();
  await lab.powerOn(c.name);
  await untilBooted(c);
  await installDeb(c);
  await joinCluster(c, a);
  await waitForHealthy(a);
  await stopWriter();
  await assertThreeCopies();
});

test('a member that gets a new address keeps its copy', async () => {
  const stopWriter = await startWriter();
  const former = b.ip;
  await shell(b, `sed -i 's/${former}\\b/100.64.0.22/' /etc/clusteros/node.yaml; sync`);
  await lab.powerOff(b.name);
  await atHome(a, 'echo meanwhile >data/meanwhile');
  await lab.renumber(b.name, 22);
  await lab.powerOn(b.name);
  await untilBooted(b);
  await waitForHealthy(a);
  await stopWriter();
  await assertThreeCopies();
  assert.equal(await atHome(b, 'cat data/meanwhile'), 'meanwhile\n');
});

test('a folder with different IDs on the copies is reported, and one command repairs it and keeps both versions', async () => {
  await atHome(a, 'mkdir -p p/sub; echo first >p/f; echo same >p/sub/g');
  await shell(
    c,
    `cd ${copy}; setfattr -n trusted.gfid -v 0x11111111222243338444555555555555 p; rm p/f; echo second >p/f; chown ada: p/f`,
  );
  assert.match((await attempt(b, 'ls /cluster/home/ada/p')).text, /Input\/output error/);
  await untilStatus(a, /^home +warning .*run "clusterctl home repair"/m);
  await guide.follow('Repair the shared folders', shellOn(a, '/root'));
  assert.equal(await atHome(b, 'cd p; grep -r . | sort'), 'f.conflict-1:first\nf:second\nsub/g:same\n');
  await assertThreeCopies();
  guide.assertFinished();
});

test('a heal query that keeps failing is reported', async () => {
  const comparer = '/usr/lib/*/glusterfs/glfsheal';
  b.writeFile('/opt/fail', '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  await shell(b, `mount --bind /opt/fail ${comparer}; systemctl restart node-agent`);
  await untilStatus(a, /^home +warning +node-b: cannot compare the copies/m);
  await shell(b, `umount --lazy ${comparer}`);
  await waitForHealthy(a);
});

test('a heal that never ends is reported, keeps a member from being removed, and is repaired', async () => {
  await atHome(a, 'echo old >stuck');
  await shell(c, `chattr +i ${copy}/stuck`);
  await atHome(a, 'echo new >>stuck');
  await untilOutput(a, 'clusterctl service show home', /copying changed files/);
  const removal = await attempt(a, 'clusterctl member remove node-b --yes');
  assert.match(removal.text, /may have the only copy of some files/);
  await asRoot(
    a,
    'for _ in {1..60}; do [[ $(clusterctl status) = *"have differed"* ]] && exit; sleep 5; done; exit 1',
  );
  assert.match((await attempt(a, 'clusterctl home repair --yes')).text, /node-c cannot change its copy/);
  await shell(c, `chattr -i ${copy}/stuck`);
  await untilOutput(a, 'clusterctl home repair --yes; echo $?', /^0$/m);
  await assertThreeCopies();
  assert.equal(await atHome(b, 'cat stuck'), 'old\nnew\n');
});
