// A standby is away, is replaced, and returns.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { blockReplication, boot, copiesOn, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;

const untilCopies = (...hosts: readonly Host[]) =>
  waitFor(async () => (await copiesOn(a)).join() === hosts.map(({ name }) => name).join(), {
    what: `copies on ${hosts.map(({ name }) => name)}`,
    timeoutMs: 300_000,
  });

step('the server loses power during the first sync, and the standby does not serve half a copy', async t => {
  lab = await startCluster({ ...storageLab, members: 1 });
  [a, b, c] = lab.hosts as [Host, Host, Host];
  await atHome(a, 'head -c 200M /dev/urandom >data; sha256sum data >sum');
  await blockReplication(a);
  for (const host of [b, c]) await joinCluster(host, a);
  await untilStatus(c, /3 of 3 reachable/);
  const writer = await SyncedWriter.start(c, 'first');
  await asRoot(a, 'nft delete table ip test');
  await untilOutput(b, 'cat /proc/drbd', /cs:SyncTarget/);
  await lab.powerOff(a.name);
  await untilStatus(c, /wait while node-a is off, because it has the only current copy/);
  await boot(lab, a);
  await waitForHealthy(c);
  t.diagnostic(await writer.finish(b));
});

step('a replaced copy does not take the room of its successor, and saves the transfer', async () => {
  await blockReplication(c);
  await asRoot(b, "echo '/opt *(ro,no_subtree_check)' >/etc/exports");
  await untilCopies(a, c);
  await asRoot(c, 'nft delete table ip test');
  await untilOutput(c, 'cat /proc/drbd', /cs:SyncTarget/);
  await lab.powerOff(c.name);
  await atHome(a, 'echo newer >note');
  await asRoot(b, ': >/etc/exports');
  await untilCopies(a, b);
  const state = await untilOutput(b, 'cat /proc/drbd', /ds:UpToDate\/UpToDate/, 600_000);
  const writtenKib = Number(/ dw:(\d+)/.exec(state)?.[1]);
  assert.ok(writtenKib < 100 * 1024, state);
  await boot(lab, c);
  await waitForHealthy(c);
  assert.equal(await asRoot(c, 'ls /srv/clusteros'), '');
});

step('a comparison goes on after a handover, and finds the copies equal', async t => {
  const starts = (host: Host) =>
    asRoot(host, "dmesg | grep -o 'Starting Online Verify from sector.*' | grep -o '[0-9]*$' | xargs");
  const verdict = asRoot(c, 'clusterctl home verify');
  await untilOutput(a, 'dmesg', /Starting Online Verify from sector [1-9]/, 600_000);
  await asRoot(c, 'clusterctl member drain node-a --timeout 5m; clusterctl member resume node-a');
  assert.match(await verdict, /are equal/);
  t.diagnostic(`first sectors: ${await starts(a)} then ${await starts(b)}`);
  assert.match(await starts(b), /^[1-9]/);
  assert.equal(await atHome(c, 'cat note; sha256sum --check sum'), 'newer\ndata: OK\n');
});

step('a drained standby that is off for a quarter of an hour keeps its copy', async () => {
  await waitForHealthy(c);
  await asRoot(c, 'clusterctl member drain node-a --timeout 5m');
  await lab.powerOff(a.name);
  await untilOutput(c, 'clusterctl status', /node-a has not responded for 1[3-9] ?m/, 1_200_000);
  assert.equal(await asRoot(c, 'ls /srv/clusteros'), '');
  await boot(lab, a);
  await asRoot(c, 'clusterctl member resume node-a');
  await waitForHealthy(c);
  assert.doesNotMatch(await asRoot(a, 'dmesg'), /full sync/i);
});

step('a standby with a stamp that the log has never seen is kept', async () => {
  const sum = 'head -c 80M /srv/clusteros/home-*/files.img | sha256sum';
  await asRoot(
    a,
    'systemctl disable --now node-agent; cd /srv/clusteros/home-*; chattr -a .; mv stamp-* stamp-9999999999999; sync',
  );
  await lab.powerOff(a.name);
  await atHome(c, 'echo newest >note');
  await boot(lab, a);
  const before = await asRoot(a, `${sum}; systemctl enable --now node-agent`);
  await untilOutput(c, 'clusterctl events', /node-a keeps its copy/);
  await waitForHealthy(c);
  assert.deepEqual(await copiesOn(c), ['node-b', 'node-c']);
  assert.equal(await asRoot(a, sum), before);
});
