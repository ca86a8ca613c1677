// Of two machines, only one votes. So the log survives the loss of the other, and one command replaces it otherwise.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { boot, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;

step('the standby dies, and the voter goes on', async t => {
  lab = await startCluster({ ...storageLab, hosts: 2, members: 2 });
  [a, b] = lab.hosts as [Host, Host];
  const writer = await SyncedWriter.start(a, 'standby');
  await lab.powerOff(b.name);
  t.diagnostic(await writer.finish(a));
  await boot(lab, b);
  await waitForHealthy(a);
});

async function startFlusher(host: Host) {
  host.writeFile(
    '/opt/flusher.py',
    readFileSync(new URL('../../harness/fixtures/flusher.py', import.meta.url)),
  );
  const flusher = await host.spawn(['python3', '/opt/flusher.py', '/run/stop-flushing']);
  await waitFor(() => flusher.stdout.length > 0, { what: 'the flusher to start', timeoutMs: 120_000 });
  return flusher;
}

step('the standby dies while flushes are in flight, and the server loses none of them', async () => {
  const flusher = await startFlusher(a);
  await lab.powerOff(b.name);
  await untilOutput(a, 'cat /proc/drbd', /ro:Primary\/Unknown.* r-/);
  await asRoot(a, 'touch /run/stop-flushing');
  await waitFor(() => flusher.stdout.includes('all flushes have returned'), {
    what: 'the flushes',
    timeoutMs: 120_000,
  });
  await boot(lab, b);
  await waitForHealthy(a);
  assert.equal(await atHome(b, 'cat standby/0'), '0\n');
});

step('the voter is drained while flushes are in flight, and the new server loses none of them', async () => {
  const flusher = await startFlusher(b);
  await asRoot(a, 'clusterctl member drain node-a --timeout 5m');
  await untilOutput(b, 'cat /proc/drbd', /cs:StandAlone ro:Primary.* r-/);
  await asRoot(b, 'touch /run/stop-flushing');
  await untilOutput(b, 'cat /proc/drbd', / ap:0 /);
  await waitFor(() => flusher.stdout.includes('all flushes have returned'), {
    what: 'the flushes',
    timeoutMs: 120_000,
  });
  await asRoot(a, 'clusterctl member resume node-a');
  await waitForHealthy(a);
  await asRoot(a, 'clusterctl member drain node-b --timeout 5m; clusterctl member resume node-b');
  await waitForHealthy(a);
});

step(
  "where users may bind low ports, one who takes the storage's on the standby gets nothing, and stops nothing",
  async () => {
    await asRoot(a, 'clusterctl user add eve');
    b.writeFile(
      '/opt/sockets.py',
      readFileSync(new URL('../../harness/fixtures/sockets.py', import.meta.url)),
    );
    // Without its agent, nothing ends her program. Outside of systemd's units, nothing refuses her bind, as on Debian 12.
    await asRoot(b, 'sysctl net.ipv4.ip_unprivileged_port_start=80; systemctl stop node-agent');
    const squatter = await b.spawn([
      'setpriv',
      '--reuid=eve',
      'python3',
      '/opt/sockets.py',
      'listen',
      '649',
      '665',
    ]);
    await waitFor(() => squatter.stdout.length > 0, { what: 'eve to listen', timeoutMs: 120_000 });
    const knock = `socket.create_connection(("${b.ip}", 649), 5, ("", 700))`;
    assert.match((await attempt(a, `python3 -c 'import socket; ${knock}'`)).text, /timed out/);
    await asRoot(b, 'systemctl start node-agent');
    await waitForHealthy(a);
    const writer = await SyncedWriter.start(a, 'drained');
    await asRoot(a, 'clusterctl member drain node-a --timeout 5m');
    await untilOutput(b, 'cat /proc/drbd', /ro:Primary/);
    await writer.finish(b);
    assert.deepEqual(squatter.stdout, ['listening']);
    await asRoot(a, 'clusterctl member resume node-a');
    await waitForHealthy(a);
    await asRoot(a, 'clusterctl member drain node-b --timeout 5m; clusterctl member resume node-b');
    await waitForHealthy(a);
  },
);

step('the voter dies, and one command brings the folders back', async t => {
  const writer = await SyncedWriter.start(b, 'voter');
  await lab.powerOff(a.name);
  await untilStatus(b, /If node-a is lost, run "clusterctl home use-copy node-b"/);
  assert.match(
    await asRoot(b, 'clusterctl home use-copy node-b --dry-run'),
    /recover the cluster .* without node-a/,
  );
  t.diagnostic(await asRoot(b, 'clusterctl home use-copy node-b --yes 2>&1'));
  t.diagnostic(await writer.finish(b));
  await asRoot(b, 'clusterctl member remove node-a --yes --timeout 5m');
  await waitForHealthy(b);
  await runJobOn(b);
  assert.equal(await atHome(b, 'cat standby/0'), '0\n');
});
