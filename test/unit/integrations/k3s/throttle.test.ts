// Tests how fast and how much people may write to Kubernetes. faults/k3s/limits.rows.ts tries it with the real API server.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { objectClient } from '../../../../src/integrations/k3s/api/objects.ts';
import { Throttle } from '../../../../src/integrations/k3s/tenants/throttle.ts';
import { WriteBudget } from '../../../../src/integrations/k3s/tenants/write-budget.ts';

const mib = 2 ** 20;

test('a loop of large writes gets 256 KiB a second after its first 32 MiB, and passes whenever it has waited as told', () => {
  const budget = new WriteBudget();
  let [nowMs, written] = [0, 0];
  while (nowMs < 600_000) {
    const verdict = budget.admit({ bytes: 2 * mib, isData: true }, nowMs);
    if (verdict.kind === 'too-fast') {
      nowMs += 1000 * verdict.waitS;
      assert.equal(budget.admit({ bytes: 2 * mib, isData: true }, nowMs).kind, 'allowed');
    }
    written += 2;
  }
  assert.equal(written, 32 + 150 + 2);
});

test('a full namespace refuses only large ConfigMaps and Secrets', () => {
  const budget = new WriteBudget();
  budget.storedBytes = 64 * mib;
  const kindOf = (bytes: number, isData: boolean) => budget.admit({ bytes, isData }, 0).kind;
  assert.deepEqual(
    [kindOf(mib, true), kindOf(2000, true), kindOf(100_000, false)],
    ['full', 'allowed', 'allowed'],
  );
});

test('one namespace cannot slow another down, whatever its names contain, and a controller is not asked to wait', async () => {
  const throttle = new Throttle(objectClient('/nonexistent'));
  const statusOf = async (namespace: string, username: string, bytes: number) => {
    const request = {
      uid: 'u',
      resource: { resource: 'roles' },
      name: '","object":',
      namespace,
      userInfo: { username },
      object: 'x'.repeat(bytes),
    };
    const answer = await throttle.review(Readable.from([Buffer.from(JSON.stringify({ request }))]));
    return (answer as { response: { status?: { code: number; details?: object } } }).response.status;
  };
  assert.equal(await statusOf('eve', 'eve', 60 * mib), undefined);
  assert.ok((await statusOf('eve', 'eve', 10))?.details);
  const { code, details } =
    (await statusOf('eve', 'system:serviceaccount:kube-system:job-controller', 10)) ?? {};
  assert.deepEqual([code, details], [429, undefined]);
  assert.equal(await statusOf('ada', 'ada', mib), undefined);
});
