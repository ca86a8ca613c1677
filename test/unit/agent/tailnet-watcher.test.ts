// Tests the tailnet watcher with a fake tailscaled.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type TailnetListener, TailnetWatcher } from '../../../src/agent/tailnet/tailnet-watcher.ts';
import { tailscaleLocalApi } from '../../../src/integrations/tailscale/local-api.ts';
import { device, FakeTailscaled } from '../integrations/tailscale/fake-tailscaled.ts';
import { identityOf, membersOf } from './loopback.ts';

const tag = 'tag:cluster';

async function linked(t: TestContext, { requireTag = true } = {}) {
  const fake = await FakeTailscaled.start();
  fake.peers = [device('borea', 2, { Tags: [tag] }), device('phone', 9)];
  const bound = new Set(['100.64.0.1']);
  let nowMs = 0;
  /** The watcher sets a timer at the end of each poll. */
  let timer = Promise.withResolvers<() => void>();
  const link = new TailnetWatcher({
    api: tailscaleLocalApi(fake.socket),
    tag,
    requireTag,
    port: 7443,
    boundIps: () => bound,
    enrolment: async () => 'unknown',
    nowMs: () => nowMs,
    setTimer: (_delayMs, run) => {
      timer.resolve(run);
      return () => {};
    },
  });
  t.after(async () => {
    link.close();
    await fake.dispose();
  });
  const reported: string[] = [];
  const listener: TailnetListener = ({ stage, ip, device, peers, warnings }, former) => {
    const now = {
      stage: stage?.name,
      address: ip,
      device,
      peers,
      warnings: warnings.map(({ code }) => code),
    };
    const before = { ...former, stage: former.stage?.name, address: former.ip };
    for (const name of ['stage', 'address', 'device', 'peers', 'warnings'] as const)
      if (`${now[name]}` !== `${before[name]}`) reported.push(`${name} ${now[name]}`);
  };
  const poll = async (times: number) => {
    for (let i = 0; i < times; i++) {
      const run = await timer.promise;
      timer = Promise.withResolvers();
      run();
      await timer.promise;
    }
  };
  const until = async (text: string) => {
    for (let i = 0; i < 10 && !reported.includes(text); i++) await poll(1);
    assert.ok(reported.includes(text), `${text} in ${reported}`);
  };
  const pass = (ms: number) => {
    nowMs += ms;
  };
  const start = () => {
    link.listen(listener);
    link.start();
  };
  return { fake, link, bound, reported, start, poll, until, pass };
}

test('the watcher reports the address and device of this machine, and the addresses of peers with the tag', async t => {
  const { start, reported, until } = await linked(t);
  start();
  await until('peers 100.64.0.2:7443');
  await until('address 100.64.0.1');
  await until('device n1CNTRL');
  assert.ok(!reported.join().includes('100.64.0.9'));
});

test('the address is reported only after it appears on a network interface', async t => {
  const { start, bound, reported, until } = await linked(t);
  bound.clear();
  start();
  await until('stage no-address');
  assert.ok(!reported.includes('address 100.64.0.1'));
  bound.add('100.64.0.1');
  await until('address 100.64.0.1');
});

test('a machine without the tag gets its address, and still finds the peers with the tag', async t => {
  const { fake, start, until } = await linked(t);
  fake.self = device('atlas', 1);
  start();
  await until('address 100.64.0.1');
  await until('peers 100.64.0.2:7443');
});

test('if tailscaled stops while the watcher waits for an address, this is reported only once', async t => {
  const { fake, start, bound, reported, poll, until } = await linked(t);
  bound.clear();
  start();
  await until('stage no-address');
  await fake.stop();
  await poll(15);
  assert.ok(reported.filter(each => each.startsWith('stage ')).length <= 3, reported.join());
});

test('the watcher reports when tailscaled stops and starts again', async t => {
  const { fake, start, reported, until } = await linked(t);
  start();
  await until('stage ready');
  await fake.stop();
  await until('stage not-answering').catch(() => until('stage no-socket'));
  reported.length = 0;
  await fake.listen();
  await until('stage ready');
});

test('a new address of this machine is reported', async t => {
  const { fake, start, bound, until } = await linked(t);
  start();
  await until('address 100.64.0.1');
  bound.add('100.64.0.77');
  fake.self = device('atlas', 77, { Tags: [tag] });
  await until('address 100.64.0.77');
  await until('device n77CNTRL');
});

test('a device without the tag may be a member only with a ticket, or as a member that is known', async t => {
  const { link } = await linked(t);
  for (const ip of ['100.64.0.2', '100.64.0.9']) assert.equal(await link.refusalOf(ip), undefined);
  assert.match((await link.refusalOf('100.64.0.50')) ?? '', /not a device in this tailnet/);
  const own = identityOf('atlas');
  const directory = {
    isAdmitted: (id: string) => [own.id, 'old'].includes(id),
    mayBeInvited: (id: string) => id === 'invited',
  };
  const members = membersOf(own, directory, link);
  assert.match(
    members.refusalOfUninvited('100.64.0.9:1', 'thief') ?? '',
    /phone.* is not tagged tag:cluster, and has used no ticket/,
  );
  for (const id of ['old', 'invited'])
    assert.equal(members.refusalOfUninvited('100.64.0.9:1', id), undefined);
  assert.equal(members.refusalOfUninvited('100.64.0.2:1', 'stick'), undefined);
  const joining = membersOf(own, {}, link);
  assert.equal(joining.refusalOfUninvited('100.64.0.9:1', 'founder'), undefined);
});

test('if no tag is required, every device in the tailnet is accepted, but no other address', async t => {
  const { link } = await linked(t, { requireTag: false });
  assert.equal(await link.refusalOf('100.64.0.9'), undefined);
  assert.equal(link.missingTagOf('100.64.0.9'), undefined);
  assert.match((await link.refusalOf('100.64.0.50')) ?? '', /not a device in this tailnet/);
});

test('a peer is rejected if its address does not belong to the device that it claims to be', async t => {
  const { link } = await linked(t);
  await link.refusalOf('100.64.0.2');
  assert.equal(link.mismatchOf('100.64.0.2', 'n2CNTRL'), undefined);
  assert.equal(link.mismatchOf('100.64.0.2', ''), undefined);
  assert.match(
    link.mismatchOf('100.64.0.2', 'n3CNTRL') ?? '',
    /uses the tailnet device n3CNTRL, but .* belongs to n2CNTRL/,
  );
});

test('information about a device is cached for a limited time', async t => {
  const { fake, link, pass } = await linked(t);
  assert.equal(await link.refusalOf('100.64.0.2'), undefined);
  const asked = () => fake.asked.filter(path => path.startsWith('whois')).length;
  const before = asked();
  await link.refusalOf('100.64.0.2');
  assert.equal(asked(), before);
  fake.peers = [];
  pass(3000);
  assert.match((await link.refusalOf('100.64.0.2')) ?? '', /not a device/);
});

test('if tailscaled does not answer, every address is rejected with the reason', async t => {
  const { fake, link } = await linked(t);
  await fake.stop();
  assert.match((await link.refusalOf('100.64.0.2')) ?? '', /tailscaled could not identify/);
});
