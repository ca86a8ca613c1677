// What a row can rely on, with a lab that has no hosts.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { shortWaits } from '../../../src/model/time-scale.ts';
import { matcherOf } from '../../harness/rows/problems.ts';
import { type Run, takeTurn } from '../../harness/rows/shared-cluster.ts';

async function turnOf(t: TestContext, run: (log: string[]) => Run<object>, isHealthy = true) {
  const log: string[] = [];
  const cluster = { lab: { hosts: [], heal: () => log.push('heal') } } as never;
  const settle = async () => {
    log.push('settle');
    assert.ok(isHealthy, 'unhealthy');
  };
  const { errors, isReusable } = await takeTurn(cluster, t, run(log), settle);
  return { log, errors: errors.map(error => (error as Error).message), isReusable };
}

const faultIn = (log: string[], name: string) => ({
  name,
  cause: () => log.push(`cause ${name}`),
  hasHappened: () => log.push(`prove ${name}`) > 0,
  cure: () => log.push(`cure ${name}`),
});

test('each fault is proved, and cured once, also if the row fails', async t => {
  const turn = await turnOf(t, log => async ({ inject, undo }) => {
    const cure = await inject(faultIn(log, 'a'));
    await inject(faultIn(log, 'b'));
    undo(() => log.push('undo'));
    await cure();
    throw new Error('wrong');
  });
  assert.deepEqual(turn, {
    log: ['cause a', 'prove a', 'cause b', 'prove b', 'cure a', 'heal', 'undo', 'cure b', 'settle'],
    errors: ['wrong'],
    isReusable: true,
  });
});

test('a row fails if its fault does not happen', async t => {
  let nowMs = 0;
  t.mock.method(performance, 'now', () => {
    nowMs += 200_000;
    return nowMs;
  });
  const { errors } = await turnOf(
    t,
    log =>
      ({ inject }) =>
        inject({ ...faultIn(log, 'a'), hasHappened: () => false }),
  );
  assert.match(errors.join(), /waiting for the fault "a" to happen/);
});

test('a row that does not end healthy fails, and its cluster is not used again', async t => {
  const { errors, isReusable } = await turnOf(t, () => async () => {}, false);
  assert.match(errors.join(), /did not end healthy.*unhealthy/);
  assert.equal(isReusable, false);
});

test('a row can spend its cluster without failing', async t => {
  const turn = await turnOf(
    t,
    () =>
      async ({ spend }) =>
        spend(),
  );
  assert.deepEqual(turn, { log: [], errors: [], isReusable: false });
});

test('a problem is matched by its code, its fields and its arguments', () => {
  const problem = { code: 'member-dead', member: 'atlas', args: { member: 'atlas' } } as never;
  const matches = (...expected: Parameters<typeof matcherOf>) => matcherOf(...expected)(problem);
  assert.ok(matches('member-dead', { member: 'atlas', args: { member: /^at/ } }));
  assert.ok(!matches('member-dead', { member: 'ceres' }));
  assert.ok(!matches('member-dead', { args: { member: 'ceres' } }));
  assert.ok(!matches('member-left'));
});

test('a code or an argument that the catalogue lacks fails, so that its absence cannot pass', () => {
  assert.throws(() => matcherOf('member-gone'), /no problem "member-gone"/);
  assert.throws(() => matcherOf('member-dead', { args: { machine: 'atlas' } }), /no argument "machine"/);
});

test('only the whole sentence shortens the long waits', async t => {
  t.after(() => delete process.env[shortWaits.variable]);
  const waits = [];
  for (const value of ['', '1', '10', 'true', shortWaits.value]) {
    process.env[shortWaits.variable] = value;
    waits.push((await import(`../../../src/model/time-scale.ts?value=${value}`)).longWaitMs(600_000));
  }
  assert.deepEqual(waits, [600_000, 600_000, 600_000, 600_000, 60_000]);
});
