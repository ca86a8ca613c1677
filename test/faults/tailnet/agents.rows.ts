// Agents find each other by their tag, admit no other device, and outlive their tailscaled.
import assert from 'node:assert/strict';
import { membersIn, nameOf } from '../../../src/integrations/tailscale/schemas.ts';
import { membersOn, startAgent } from '../../harness/agents/agent-host.ts';
import { exec } from '../../harness/exec.ts';
import { scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import type { TailnetHost } from '../../harness/tailnet/tailnet-host.ts';
import { tag } from '../../harness/tailnet/tailnet-lab.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { localApiSuite } from '../../unit/contract/local-api.suite.ts';
import {
  addressesOf,
  agentOnTailnet,
  assertWaitsFor,
  type Devices,
  diagnose,
  killedTailscaled,
  selfOf,
  signedOut,
  tailscaleDown,
  untilBrokenAt,
  untilWhole,
} from './devices.ts';

/** The epoch of an agent rises when it restarts. */
const identitiesOn = async ({ host }: TailnetHost) =>
  (await membersOn(host)).map(({ name, id, epoch }) => `${name} ${id} ${epoch}`).sort();

/** Starts an agent with the cluster's key on the spare machine. It does not say which tailnet device it runs on. */
async function startOnSpare(devices: Devices, name: string) {
  const { ip } = await selfOf(devices.tailnet, devices.spare);
  const settings = { bind: `${ip}:7443`, name, bootstrap: 'join' };
  return await startAgent(devices.spare.host, { peers: await addressesOf(devices), settings });
}

export function agentRows(row: Row<Devices>): void {
  row(
    'agents have found each other by their tag, and have sent nothing to a phone',
    async ({ tailnet, tagged, phone }) => {
      const status = await tailnet.seenBy(tagged[0]);
      const isPhone = ({ HostName }: { HostName: string }) => HostName === phone.host.name;
      assert.ok(status.Peer.some(isPhone), 'tailscaled does not know the phone');
      assert.ok(!membersIn(status, tag).some(isPhone));
      const hasDirectPath = async () =>
        (await tailnet.seenBy(tagged[0])).Peer.some(each => nameOf(each) === 'node-b' && each.CurAddr !== '');
      await waitFor(hasDirectPath, { what: 'a direct path' });
      for (const { host } of tagged) {
        const [toPhone, toAll] =
          (await exec(host, 'nft list table inet sent')).match(/(?<=packets )\d+/g) ?? [];
        assert.equal(toPhone, '0');
        assert.ok(Number(toAll) > 0, 'the counter does not count');
      }
    },
  );

  row('the real tailscaled keeps the contract of the fake', async ({ t, tailnet, tagged: [a, b] }) => {
    const { id: stableId, ip: address } = await selfOf(tailnet, b);
    const fixture = { socket: a.socketOutside, peer: { stableId, address } };
    await localApiSuite('real tailscaled', fixture, (title, run) => t.test(title, run));
  });

  row("the doctor passes, and names a firewall on the agent's port", async ({ tagged: [a], inject }) => {
    const { exitCode, findings } = await diagnose(a);
    assert.equal(exitCode, 0, JSON.stringify(findings));
    const stagesIn = (all: typeof findings) => all.map(({ stage }) => stage);
    assert.deepEqual(stagesIn(await askJson(a.host, 'doctor')), stagesIn(findings));
    await inject(
      scripted(a.host, {
        cause:
          "nft 'table inet wall { chain in { type filter hook input priority 0; tcp dport 7443 ct state new drop; }; }'",
        proof: 'nft list table inet wall',
        cure: 'nft delete table inet wall',
      }),
    );
    await untilBrokenAt('port', a);
  });

  row('a device without the tag is turned away, although it has the cluster key', async devices => {
    const { tailnet, tagged, agents, spare, undo } = devices;
    await tailnet.giveOwner(spare);
    await tailnet.signIn(spare);
    const since = agents.get(tagged[0])?.events.length ?? 0;
    const stranger = await startOnSpare(devices, 'stranger');
    undo(() => stranger.stop());
    const event = await agents.get(tagged[0])?.untilEvent('peer.turned-away', { since });
    assert.equal(event?.fields.reason, 'device');
    assert.match(event?.text ?? '', /not tagged/);
    assert.equal((await membersOn(tagged[0].host)).length, 3);
  });

  row("a member's node key is turned away on another device with the tag", async devices => {
    const { tailnet, tagged, agents, spare, undo } = devices;
    const [a, , c] = tagged;
    const { name, paths } = c.host;
    await tailnet.join(spare);
    await agents.get(c)?.stop();
    undo(async () => agents.set(c, await startAgent(c.host, agentOnTailnet)));
    for (const file of ['node.key', 'epoch'].map(each => `${paths.dataDir}/${each}`))
      spare.host.writeFile(file, c.host.readFile(file), { mode: 0o600 });
    const copy = await startOnSpare(devices, name);
    undo(() => copy.stop());
    assert.ok(await agents.get(a)?.untilEvent('peer.other-device', { member: name }));
    const alive = (await membersOn(a.host)).filter(({ state }) => state === 'alive');
    assert.deepEqual(alive.map(each => each.name).sort(), ['node-a', 'node-b']);
  });

  row('a member outlives a crash of its tailscaled, at the same address', async devices => {
    const {
      tailnet,
      tagged: [a, b],
      inject,
      shows,
    } = devices;
    const before = [await identitiesOn(a), await selfOf(tailnet, b)];
    const cure = await inject(killedTailscaled(b));
    await shows(a.host, 'member-dead', { member: b.host.name });
    await assertWaitsFor(/nothing is listening/, b);
    await untilBrokenAt('tailscaled', b);
    await cure();
    await untilWhole(devices);
    assert.deepEqual([await identitiesOn(a), await selfOf(tailnet, b)], before);
  });

  row(
    'a member outlives "tailscale down", and tailscale-auth switches it on without a key',
    async devices => {
      const {
        tailnet,
        tagged: [a, b],
        agents,
        inject,
        shows,
      } = devices;
      const before = [await identitiesOn(a), await selfOf(tailnet, b)];
      const log = agents.get(b)?.child.stdout ?? assert.fail();
      const linesBefore = log.length;
      await inject(tailscaleDown(tailnet, b));
      await shows(a.host, 'member-dead', { member: b.host.name });
      await assertWaitsFor(/switched off/, b);
      await untilBrokenAt('login', b);
      b.writeSettings({ TAILSCALE_LOGIN_SERVER: tailnet.control.url });
      assert.match(await tailnet.signIn(b), /^switched on/);
      await untilWhole(devices);
      assert.deepEqual([await identitiesOn(a), await selfOf(tailnet, b)], before);
      assert.ok(log.length - linesBefore < 60, 'the agent logs more than the changes');
    },
  );

  row('members that sign in again as new devices are found at their new addresses', async devices => {
    const { tailnet, tagged, inject } = devices;
    const before = await identitiesOn(tagged[0]);
    for (const device of tagged) {
      const former = await selfOf(tailnet, device);
      await inject(signedOut(tailnet, device, () => device.logout()));
      await tailnet.control.removeNode(former.id);
      await tailnet.join(device);
      assert.notEqual((await selfOf(tailnet, device)).ip, former.ip);
      await untilWhole(devices);
    }
    assert.deepEqual(await identitiesOn(tagged[0]), before);
  });
}
