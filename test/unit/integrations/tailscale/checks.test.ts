// Tests what the setup and the members say about a machine's Tailscale, with a fake tailscaled.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { TailnetChecks } from '../../../../src/controllers/tailnet/tailnet.ts';
import { tailscaleLocalApi } from '../../../../src/integrations/tailscale/local-api.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import type { ClusterView } from '../../../../src/model/view.ts';
import { snapFindings, tailnetFindings } from '../../../../src/setup/tailnet.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { device, FakeTailscaled } from './fake-tailscaled.ts';

const dayMs = 86_400_000;
const startMs = Date.parse('2027-01-01T00:00:00Z');
const expiring = device('atlas', 1, { KeyExpiry: new Date(startMs + 180 * dayMs).toISOString() });

async function world(t: TestContext) {
  const fake = await FakeTailscaled.start();
  t.after(() => fake.dispose());
  const api = tailscaleLocalApi(fake.socket);
  const checks = new TailnetChecks(api);
  const node = (name: string, number: number, tags = {}) => ({
    id: name,
    name,
    ip: `100.64.0.${number}`,
    state: 'alive',
    awayMs: 0,
    tags,
    facts: { tailnetDevice: 'n' },
  });
  const nodes = [node('atlas', 1), node('borea', 2), node('ceres', 3, { kind: 'laptop' })];
  const reportAfter = async (ms: number) => {
    const view = { self: { id: 'atlas' }, nodes, nowMs: ms, wallMs: startMs + ms } as unknown as ClusterView;
    return (await checks.pass(new MemoryHost(), view))
      .map(each => `${faultOf(each)}: ${reportText(each)}`)
      .join();
  };
  const setup = async () =>
    tailnetFindings(await api.status(), await api.prefs(), startMs)
      .map(({ isWarning, why }) => `${isWarning ? 'warning' : 'problem'}: ${why}`)
      .join('\n');
  return { fake, nodes, reportAfter, setup };
}

test('the setup names a key that expires, and the member warns a month before, and again in the last week', async t => {
  const { fake, reportAfter, setup } = await world(t);
  assert.equal(await setup(), '');
  fake.self = expiring;
  assert.match(await setup(), /^warning: .*key expires on 2027-06-30.*\nwarning: .*stays its owner's/);
  assert.equal(await reportAfter(149 * dayMs), '');
  assert.match(await reportAfter(151 * dayMs), /^key: .*2027-06-30.*Disable key expiry/);
  assert.match(await reportAfter(174 * dayMs), /^key-urgent: /);
});

test('a relay to a member is reported if it lasts, unless the lab accepts it, and does not hide a key', async t => {
  const { fake, nodes, reportAfter } = await world(t);
  fake.peers = ['borea', 'ceres', 'phone'].map((name, at) => device(name, at + 2, { Active: true }));
  assert.equal(`${await reportAfter(0)}${await reportAfter(30_000)}`, '');
  assert.match(await reportAfter(60_000), /^relay: it reaches borea only through a relay/);
  fake.self = expiring;
  assert.match(await reportAfter(160 * dayMs), /^key: /);
  Object.assign(nodes[1]?.tags ?? {}, { relay: 'ok' });
  assert.equal(await reportAfter(90_000), '');
});

test('shields and a tailscaled without an interface stop the setup, and Tailscale SSH is named', async t => {
  const { fake, reportAfter, setup } = await world(t);
  Object.assign(fake.prefs, { ShieldsUp: true, RunSSH: true });
  fake.hasTun = false;
  assert.match(
    await setup(),
    /^problem: .*not assigned.*\nproblem: .*shields are up.*\nwarning: .*Tailscale SSH is on/,
  );
  assert.match(await reportAfter(0), /^shields: /);
});

test("Tailscale's snap stops the setup", async () => {
  const host = new MemoryHost();
  assert.deepEqual(await snapFindings(host), []);
  host.put('/var/snap/tailscale/common/socket/tailscaled.sock', '');
  const [{ why = '', isWarning = false } = {}] = await snapFindings(host);
  assert.deepEqual([/as a snap/.test(why), isWarning], [true, false]);
});
