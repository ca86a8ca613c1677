// The two copies of the shared folders, on Debian 12: one is lost, is stale, gets a new address, and moves when its member goes.
import assert from 'node:assert/strict';
import { atHome, loginPackages } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { boot, copiesOn, SyncedWriter, volumeGib } from '../../harness/cluster/replicated.ts';
import { formCluster, startCluster, storageLab, storageMachines } from '../../harness/cluster/start.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;

const untilServer = (name: string | undefined) =>
  waitFor(async () => (await copiesOn(a)).join().startsWith(`${name},`), {
    what: `${name} to serve`,
    timeoutMs: 300_000,
  });

step('a second machine with an NFS server of its own gets no copy, and status says why', async () => {
  lab = await startCluster({ ...storageMachines, hosts: 3, tree: debianTree('bookworm', loginPackages) });
  [a, b, c] = lab.hosts as [Host, Host, Host];
  await formCluster([a], storageLab);
  await asRoot(b, "echo '/opt *(ro,no_subtree_check)' >/etc/exports");
  await joinCluster(b, a);
  await untilStatus(a, /^home +warning .*only one current copy: node-b has an NFS server of its own/m);
  await runJobOn(b);
  await asRoot(b, ': >/etc/exports');
  await waitForHealthy(a);
});

step('of two machines, the only voter is rebooted, and the other one goes on writing', async t => {
  const writer = await SyncedWriter.start(b, 'voter');
  await asRoot(b, 'clusterctl member reboot node-a --force --yes --no-wait');
  await waitFor(() => !a.isOn, { what: 'the shutdown', timeoutMs: 600_000 });
  await lab.powerOff(a.name);
  await writer.goesOn();
  await boot(lab, a);
  await waitForHealthy(a);
  t.diagnostic(await writer.finish(a));
  await joinCluster(c, a);
  await waitForHealthy(a);
  await asRoot(a, 'clusterctl member drain node-b --timeout 5m; clusterctl member resume node-b');
  await untilServer(a.name);
  await waitForHealthy(a);
  assert.deepEqual(await copiesOn(c), ['node-a', 'node-b']);
});

step('both copies grow, without a resync', async () => {
  const resyncs = () => asRoot(b, 'dmesg | grep -c "Began resync"');
  const before = await resyncs();
  const sizeGib = await volumeGib(a);
  await atHome(c, `fallocate -l ${sizeGib - 2}G large`);
  await waitFor(async () => (await volumeGib(a)) > sizeGib, { what: 'the growth', timeoutMs: 180_000 });
  assert.equal(
    await asRoot(b, 'stat -c %s /srv/clusteros/*/files.img'),
    `${(await volumeGib(a)) * 2 ** 30}\n`,
  );
  assert.equal(await resyncs(), before);
});

step('without its standby, the server confirms no write until the log knows', async t => {
  const writer = await SyncedWriter.start(c, 'frozen');
  await asRoot(c, 'systemctl stop node-agent');
  await lab.powerOff(b.name);
  await untilOutput(a, 'cat /proc/drbd', /DUnknown C s/);
  const confirmed = writer.confirmed;
  await untilOutput(a, 'clusterctl service show home', /waiting for the leader to record/);
  assert.equal(writer.confirmed, confirmed);
  await asRoot(c, 'systemctl start node-agent');
  t.diagnostic(await writer.finish(a));
  await untilStatus(a, /only one current copy: node-b is offline/);
});

step('a stale copy does not serve, and catches up at a new address', async () => {
  await atHome(c, 'echo newest >note');
  await lab.powerOff(a.name);
  await lab.renumber(b.name, 22);
  await boot(lab, b);
  await asRoot(
    b,
    `sed -i 's/^bind:.*/bind: ${b.ip}:7443/' /etc/clusteros/node.yaml; systemctl restart node-agent`,
  );
  await untilStatus(c, /wait while node-a is off, because it has the only current copy/);
  // Status can say so before node-b has attached its copy.
  await untilOutput(b, 'cat /proc/drbd', /cs:WFConnection/);
  assert.match(
    (await attempt(c, 'clusterctl member remove node-a --yes')).text,
    /node-a has the only current copy/,
  );
  assert.match(await asRoot(b, 'cat /proc/drbd'), /ro:Secondary/);
  await boot(lab, a);
  await waitForHealthy(c);
  assert.equal(await atHome(b, 'cat note'), 'newest\n');
  assert.doesNotMatch(await asRoot(a, 'dmesg'), /full sync|Split-Brain/i);
});

step(
  'the server leaves under a writer, and gives its copy up only when the third machine has one',
  async t => {
    const writer = await SyncedWriter.start(c, 'leave');
    await asRoot(a, 'clusterctl leave --yes --keep-packages');
    assert.match(await asRoot(c, 'cat /proc/drbd'), /ds:UpToDate\/UpToDate/);
    await waitForHealthy(c);
    t.diagnostic(await writer.finish(b));
    await joinCluster(a, c);
    await waitForHealthy(c);
  },
);

step("the server's disk fails under a writer, and its standby takes over", async t => {
  const [server = '', standby] = await copiesOn(a);
  const writer = await SyncedWriter.start(a, 'disk');
  // This is what DRBD does after an I/O error.
  await asRoot(lab.host(server), 'drbdsetup detach /dev/drbd14? --force');
  await untilServer(standby);
  await waitForHealthy(a);
  t.diagnostic(await writer.finish(a));
});

step('a server that is lost is removed, and another member gets a copy', async t => {
  const [lost = '', standby] = await copiesOn(a);
  const writer = await SyncedWriter.start(a, 'lost');
  await lab.powerOff(lost);
  await untilStatus(a, /is off: .* is about to take over/);
  await asRoot(a, `clusterctl member remove ${lost} --yes --timeout 5m`);
  await waitForHealthy(a);
  assert.deepEqual((await copiesOn(a)).toSorted(), ['node-a', standby]);
  t.diagnostic(await writer.finish(a));
});
