// Two machines that belong to a person, and one with the tag, make a cluster on a real tailnet with a restricted policy.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { after } from 'node:test';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { assertJobOnAll, startCleanMachines, succeeds, type } from '../../harness/release/clean-machines.ts';
import { missingForFleet } from '../../harness/release/site.ts';
import { ControlServer } from '../../harness/tailnet/control-server.ts';
import { buildTools, missingForTailnet, tailscalePackage, toolsFolder } from '../../harness/tailnet/tools.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForFleet() ?? missingForTailnet());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
let control: ControlServer;
after(async () => {
  await world?.lab.stop();
  world?.site.stop();
});

const ipOf = async (host: Host) => (await asRoot(host, 'tailscale ip -4')).trim();
const invite = async () => (await succeeds(world.a, 'clusterctl invite')).stdout;
const idOf = async ({ name }: Host) => (await control.nodes()).find(each => each.name === name)?.id ?? '';
const inDays = (days: number) => new Date(Date.now() + days * 86_400_000);
async function deviceOf(host: Host) {
  const { ID, UserID, Tags } = JSON.parse(await asRoot(host, 'tailscale status --json')).Self;
  return { ID, UserID, Tags, prefs: await asRoot(host, 'tailscale debug prefs') };
}
async function grantAsPrinted(...more: readonly object[]): Promise<void> {
  const { grants } = JSON.parse(`{${await asRoot(world.a, 'clusterctl invite grants')}}`);
  await control.setPolicy({ grants: [...grants, ...more] });
}
const relayOnly = (ip: string) =>
  `nft 'table ip test { chain in { type filter hook input priority -5; ip saddr ${ip} udp dport 41641 drop; }; }'`;
let before: Awaited<ReturnType<typeof deviceOf>>;

step("a person's machine creates the cluster, and the setup names its key's expiry", async () => {
  buildTools();
  world = await startCleanMachines();
  const { site, a, c, server, initLine } = world;
  site.publish('tailscale/debian', [tailscalePackage]);
  cpSync(`${toolsFolder}/headscale`, server.outside(`${toolsFolder}/headscale`));
  control = new ControlServer(server);
  await control.start();
  await control.setPolicy({ grants: [{ src: ['*'], dst: ['*'], ip: ['tcp:80'] }] });
  for (const host of [a, c, server]) {
    host.writeFile('/etc/apt/keyrings/own.gpg', site.signer.keyring);
    host.writeFile(
      '/etc/apt/sources.list.d/own.list',
      `deb [signed-by=/etc/apt/keyrings/own.gpg] ${site.url}/tailscale/debian trixie main\n`,
    );
    await succeeds(
      host,
      `{ apt-get update && apt-get install --yes tailscale; } </dev/null && systemctl enable --now tailscaled &&
tailscale up --accept-dns=false --login-server=${control.url} --auth-key=${await control.createKey({})}`,
    );
  }
  await control.setExpiry(await idOf(a), inDays(180));
  await untilOutput(a, 'tailscale status --json --peers=false', /KeyExpiry/);
  const { text } = await succeeds(a, `${initLine} --no-accounting --no-mpi`);
  assert.match(text, /warning: .*key expires on .*\nfix: choose "Disable key expiry" for node-a/);
  await waitForHealthy(a);
});

step('a machine with an auth key gets the tag, and joins with the printed grants', async () => {
  assert.match(await followDocs('clusterctl invite grants', shellOn(world.a, '/root')), /tag:cluster/);
  await grantAsPrinted();
  const key = await control.createKey({ tags: ['tag:cluster'] });
  await succeeds(world.b, `export TAILSCALE_AUTHKEY=${key}; ${await invite()}`);
  assert.deepEqual((await deviceOf(world.b)).Tags, ['tag:cluster']);
});

step('shields, Tailscale SSH and a missing grant are named before anything changes', async () => {
  const { c } = world;
  await asRoot(c, 'tailscale set --shields-up --ssh --accept-risk=all');
  const { exitCode, text } = await type(c, await invite());
  assert.equal(exitCode, 1, text);
  assert.match(text, /problem: .*shields are up.*warning: .*Tailscale SSH is on.*nothing was changed/s);
  await asRoot(c, 'test ! -e /etc/clusteros; tailscale set --shields-up=false');
  await grantAsPrinted(JSON.parse(/needs the grant (\{.*\});/.exec(text)?.[1] ?? assert.fail(text)));
  await untilOutput(c, `curl -sv -m 2 ${await ipOf(world.a)}:7443`, /Connected to|Established/);
});

step('it then joins as it is, and the setup names the relay', async () => {
  const { a, c } = world;
  before = await deviceOf(c);
  await asRoot(a, relayOnly(c.ip));
  await untilOutput(c, `tailscale ping --c=1 ${await ipOf(a)}`, /via DERP/);
  assert.match((await succeeds(c, await invite())).text, /warning: .*only through a relay/);
  await assertJobOnAll(a);
  assert.deepEqual(await deviceOf(c), before);
  assert.equal(before.Tags, undefined);
});

step('the relay and a key that expires soon reach the status, the doctor and a notification', async () => {
  const { a, b, c, server } = world;
  const hook = `require('http').createServer((q, r) => q.on('data', d => console.log(String(d))).on('end', () => r.end())).listen(9000)`;
  await succeeds(server, 'apt-get install --yes libatomic1 </dev/null');
  const listener = await server.spawn(['/opt/clusteros/node_modules/.bin/node', '-e', hook]);
  await untilOutput(a, `curl -s -w '%{http_code}' ${server.ip}:9000`, /200/);
  await asRoot(a, `echo http://${server.ip}:9000/ | clusterctl cluster notify set`);
  const heard = (pattern: RegExp) =>
    waitFor(() => pattern.test(listener.stdout.join('\n')), {
      what: `a notification with ${pattern}`,
      timeoutMs: 400_000,
    });
  await untilStatus(b, /DEGRADED.*tailnet +warning .*only through a relay/s);
  await heard(/only through a relay/);
  await control.setExpiry(await idOf(c), inDays(20));
  await heard(/node-c: its Tailscale key expires/);
  assert.match((await attempt(c, 'clusterctl doctor')).text, /tailnet +note .*key expires/);
  await control.setExpiry(await idOf(c), inDays(180));
  await asRoot(a, 'nft delete table ip test');
  await waitForHealthy(a);
});

step("a program on a member does not get its owner's role, but her laptop does", async () => {
  const { a, b, c, server } = world;
  await asRoot(a, 'clusterctl user access grant lab administrator');
  const me = `curl -s -X POST -H 'Content-Type: application/json' -d '{}' ${await ipOf(b)}:745/api/me`;
  await untilOutput(server, me, /"role":"administrator"/);
  assert.match(await asRoot(c, me), /"name":"a user on node-c".*"role":"viewer"/);
  const { exitCode, text } = await attempt(
    c,
    `clusterctl cluster add lab ${await ipOf(b)} && clusterctl member drain node-a --cluster lab`,
  );
  assert.equal(exitCode, 4, text);
  assert.match(text, /a user on node-c has the viewer role/);
});

step('the machine boots while the tailnet is away, and returns to the cluster with it', async () => {
  const { lab, a, c } = world;
  await control.kill();
  await lab.powerOff(c.name);
  await lab.powerOn(c.name);
  await untilOutput(c, 'systemctl is-active multi-user.target', /^active/);
  await control.start();
  await untilBooted(c);
  await waitForHealthy(a);
  assert.equal(await asRoot(c, 'systemctl is-active tailscale-auth'), 'active\n');
});

step('its owner\'s "tailscale down" is not undone', async () => {
  const { c } = world;
  await asRoot(c, 'tailscale down --accept-risk=all; systemctl restart tailscale-auth');
  assert.match(await asRoot(c, 'tailscale status --json --peers=false'), /"BackendState": "Stopped"/);
  await asRoot(c, 'tailscale up');
  await waitForHealthy(c);
});

step('after "leave", it still belongs to its owner', async () => {
  await succeeds(world.c, 'clusterctl leave --yes');
  assert.deepEqual(await deviceOf(world.c), before);
});
