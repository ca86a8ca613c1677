// Tests the OAuth client that creates Tailscale auth keys.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createTailnetKey, keepTailnetClient } from '../../../src/agent/handlers/tailnet-keys.ts';
import { sealerFrom } from '../../../src/agent/identity/sealing.ts';
import { noCaller } from '../../../src/agent/request/caller.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';
import { Refusal } from '../../../src/agent/request/refusal.ts';
import { client, complaint, FakeApi, mintedKey } from '../boot/fake-api.ts';

const random = (count: number) => new Uint8Array(count).map(() => Math.floor(Math.random() * 256));
const sealer = sealerFrom(new Uint8Array(32).fill(1), random);

/** A fake leader that commits every command. */
function cluster(own = sealer) {
  const secrets: Record<string, string> = {};
  const decided: string[] = [];
  const agent = {
    state: { secrets },
    options: { sealer: own },
    leadership: { leader: 'a' },
    record: () => undefined,
    until: async () => {},
  };
  const peers = {
    decide: async (_leader: unknown, { kind, name, sealed }: Readonly<Record<string, string>>) => {
      decided.push(kind ?? '');
      secrets[name ?? ''] = sealed ?? '';
      return { refused: '', index: 1 };
    },
  };
  return { admin: { agent, peers, caller: noCaller } as unknown as AdminContext, secrets, decided };
}

async function api(t: TestContext) {
  const fake = await FakeApi.start();
  t.after(() => fake.dispose());
  return fake;
}

const override = { lifeS: 900, tags: [], description: 'a new machine' };

test('the OAuth client is stored in encrypted form and creates auth keys', async t => {
  const fake = await api(t);
  const { admin, secrets, decided } = cluster();
  const kept = { ...client, tags: ['tag:cluster'], apiUrl: fake.url };
  await keepTailnetClient(admin, { ...kept, secret: `${client.secret}?ephemeral=false` });
  assert.deepEqual(decided, ['secret']);
  assert.ok(!JSON.stringify(secrets).includes(client.secret));
  const made = await createTailnetKey(admin, override);
  assert.deepEqual([made.key, made.tags], [mintedKey, ['tag:cluster']]);
  await keepTailnetClient(admin, { ...kept, id: '' });
  assert.deepEqual(decided, ['secret', 'replace-secret']);
  await assert.rejects(createTailnetKey(admin, override), /OAuth client is missing/);
});

test('an API error is reported with the fix and without the secret', async t => {
  const fake = await api(t);
  fake.tokens = [complaint(401, 'API token invalid')];
  const { admin } = cluster();
  await keepTailnetClient(admin, { ...client, tags: ['tag:cluster'], apiUrl: fake.url });
  await assert.rejects(createTailnetKey(admin, override), (error: unknown) => {
    assert.ok(error instanceof Refusal);
    assert.equal(error.reason, 'bad-client');
    assert.match(error.message, /rejected the OAuth client .*: create an OAuth client/);
    assert.ok(!error.message.includes(client.secret));
    return true;
  });
});

test('an OAuth client that was encrypted with another cluster key causes an error', async () => {
  const { admin, secrets } = cluster();
  secrets['tailscale/oauth-client'] = sealerFrom(new Uint8Array(32).fill(2), random).seal(random(10));
  await assert.rejects(createTailnetKey(admin, override), /cannot be decrypted: store one with/);
});

test('an invalid OAuth client, key lifetime or tag is rejected', async () => {
  const { admin, decided } = cluster();
  const kept = { ...client, tags: ['tag:cluster'], apiUrl: '' };
  for (const [change, pattern] of [
    [{ secret: 'tskey?ephemeral=true' }, /its secret has ephemeral=true/],
    [{ secret: 'two words' }, /secret: must be ASCII text without spaces/],
    [{ tags: [] }, /tags: .*at least one tag/],
    [{ tags: ['cluster'] }, /tags\.0: must be a tag/],
    [{ apiUrl: 'not a url' }, /apiUrl: must be a URL/],
    [{ apiUrl: 'http://192.0.2.1' }, /apiUrl: must use https/],
  ] as const)
    await assert.rejects(
      keepTailnetClient(admin, { ...kept, ...change, tags: [...(change.tags ?? kept.tags)] }),
      pattern,
    );
  assert.deepEqual(decided, []);
  await assert.rejects(createTailnetKey(admin, { ...override, lifeS: 0 }), /must be between 1s and 90d/);
});
