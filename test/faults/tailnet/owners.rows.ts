// What happens to a member on the tailnet. One that belongs to a person stays hers.

import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { startWebhook } from '../../harness/cluster/webhook.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { assertJobOnAll } from '../../harness/release/clean-machines.ts';
import { powerCut, scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { controlServerCrash } from '../../harness/tailnet/faults.ts';
import { tag } from '../../harness/tailnet/tailnet-lab.ts';
import { expireKeyIn, grantAsPrinted, ipOf, type Tailnet } from './start.ts';

async function deviceOf(host: Host) {
  const { ID, UserID, Tags } = JSON.parse(await asRoot(host, 'tailscale status --json')).Self;
  return { ID, UserID, Tags, prefs: await asRoot(host, 'tailscale debug prefs') };
}

export function ownerRows(row: Row<Tailnet>): void {
  row(
    'a key that expires is named by the setup, and later by status, doctor and a message',
    async ({ a, b, laptop, control, said, undo, shows }) => {
      assert.match(said.init, /warning: .*key expires on /);
      await asRoot(a, `echo ${await startWebhook(laptop)} | clusterctl cluster notify set`);
      undo(() => asRoot(a, 'clusterctl cluster notify off'));
      undo(() => expireKeyIn(180, b, control));
      await expireKeyIn(20, b, control);
      await shows(a, 'key', { reporter: b.name, severity: 'warning' });
      assert.match((await attempt(b, 'clusterctl doctor')).text, /tailnet +note .*key expires/);
      await untilOutput(laptop, 'cat /root/messages', /"attention".*node-b: its Tailscale key/);
    },
  );

  row('a member with the tag gets a new address, and runs jobs there', async ({ a, c, control, inject }) => {
    const identity = async () => {
      const members: { name: string; id: string; epoch: number }[] = await askJson(a, 'members');
      return members.map(({ name, id, epoch }) => `${name} ${id} ${epoch}`).sort();
    };
    const [before, ip, { ID, Tags }] = [await identity(), await ipOf(c), await deviceOf(c)];
    assert.deepEqual(Tags, [tag]);
    await inject(
      scripted(c, {
        cause:
          'systemctl stop tailscaled; rm /var/lib/tailscale/tailscaled.state; systemctl start tailscaled',
        proof: 'tailscale status --json | grep NeedsLogin',
      }),
    );
    await control.removeNode(ID);
    const settings = `TAILSCALE_AUTHKEY=${await control.createKey({ tags: [tag] })}\nTAILSCALE_LOGIN_SERVER=${control.url}\n`;
    c.writeFile('/root/tailscale.env', settings, { mode: 0o600 });
    await asRoot(c, 'tailscale-auth --settings=/root/tailscale.env');
    const address = await ipOf(c);
    assert.notEqual(address, ip);
    await untilOutput(a, 'scontrol show node node-c', new RegExp(`NodeAddr=${address} `));
    await waitForHealthy(a);
    await assertJobOnAll(a);
    assert.deepEqual(await identity(), before);
  });

  row(
    'its owner\'s "tailscale down" is not undone, and her laptop asks another member',
    async ({ a, b, laptop, inject, shows }) => {
      await asRoot(laptop, `clusterctl cluster add lab ${await ipOf(b)}`);
      const isStopped = 'tailscale status --json --peers=false | grep Stopped';
      await inject(
        scripted(b, { cause: 'tailscale down --accept-risk=all', proof: isStopped, cure: 'tailscale up' }),
      );
      await asRoot(b, `systemctl restart tailscale-auth; ${isStopped}`);
      await shows(a, 'member-dead', { member: b.name });
      assert.equal(await asRoot(laptop, 'clusterctl members -o name'), 'node-a\nnode-b\nnode-c\n');
    },
  );

  row(
    "a person's machine boots while the tailnet is away, and returns with it",
    async ({ a, b, control, inject }) => {
      const restart = await inject(controlServerCrash(control));
      await asRoot(b, 'sync --file-system /');
      const boot = await inject(powerCut(b));
      await boot();
      await untilOutput(b, 'systemctl is-active multi-user.target', /^active/);
      await restart();
      await untilOutput(b, 'systemctl is-active tailscale-auth', /^active/);
      await waitForHealthy(a);
    },
  );

  row(
    "a person's machine leaves as it was, and joins again past shields, the policy and a relay",
    async ({ a, b, control, inject, shows, undo }) => {
      const owned = await deviceOf(b);
      assert.equal(owned.Tags, undefined);
      await asRoot(b, 'clusterctl leave --yes');
      assert.deepEqual(await deviceOf(b), owned);
      assert.doesNotMatch(
        await asRoot(b, 'nft list tables; systemctl cat tailscaled'),
        /clusteros_tailscaled/,
      );

      const ip = await ipOf(a);
      const connect = `curl -sv -m 2 ${ip}:7443`;
      await control.setPolicy({ grants: [{ src: [tag, ip], dst: [tag, ip], ip: ['*'] }] });
      undo(() => grantAsPrinted(a, control));
      await untilOutput(b, connect, /timed out|Failed to connect/);
      const lower = await inject(
        scripted(b, {
          cause: 'tailscale set --shields-up --ssh --accept-risk=all',
          proof: `tailscale debug prefs | grep '"ShieldsUp": true'`,
          cure: 'tailscale set --shields-up=false',
        }),
      );
      const join = await asRoot(a, 'clusterctl invite');
      const { exitCode, text } = await attempt(b, join);
      assert.equal(exitCode, 1, text);
      assert.match(text, /problem: .*shields are up.*warning: .*Tailscale SSH is on/s);
      await asRoot(b, `test ! -e ${b.paths.clusterKey}`);
      await lower();
      await grantAsPrinted(
        a,
        control,
        JSON.parse(/needs the grant (\{.*\});/.exec(text)?.[1] ?? assert.fail(text)),
      );
      await untilOutput(b, connect, /Connected to|Established/);

      const before = await deviceOf(b);
      const drop = `ip saddr ${b.ip} udp dport 41641 drop`;
      await inject({
        ...scripted(a, {
          cause: `nft 'table ip test { chain in { type filter hook input priority -5; ${drop}; }; }'`,
          proof: 'true',
          cure: 'nft delete table ip test',
        }),
        hasHappened: async () => /via DERP/.test((await attempt(b, `tailscale ping --c=1 ${ip}`)).text),
      });
      assert.match(await asRoot(b, `exec 2>&1; ${join}`), /warning: .*only through a relay/);
      await shows(a, 'relay', { severity: 'warning' });
      await assertJobOnAll(a);
      assert.deepEqual(await deviceOf(b), before);
    },
  );
}
