// Tests how ClusterOS reports a tailscaled that does not answer correctly.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocalApiError, tailscaleLocalApi } from '../../../../src/integrations/tailscale/local-api.ts';
import { FakeTailscaled } from './fake-tailscaled.ts';

const answer = (body: string, status = 200) => ({ status, body });

for (const [what, broken, stage, message] of [
  ['not JSON', answer('<html>\n no\n</html>'), 'not-answering', /not valid JSON: <html> no <\/html>/],
  [
    'of an unknown state',
    answer('{"Version":"1","BackendState":"Dreaming"}'),
    'not-answering',
    /BackendState/,
  ],
  [
    'with a field of the wrong type',
    answer('{"Version":"1","BackendState":"Running","Self":{"ID":7}}'),
    'not-answering',
    /unexpected response from tailscaled to the status request .*Self\.ID/,
  ],
  ['without permission', answer('status access denied', 403), 'denied', /HTTP 403: status access denied/],
  ['with an error', answer('', 500), 'not-answering', /HTTP 500: \(empty\)/],
  ['missing', 'silent', 'not-answering', /did not respond to the status request within 5 s/],
] as const)
  test(`an answer that is ${what} is an error`, { timeout: 30_000 }, async () => {
    const fake = await FakeTailscaled.start();
    fake.broken = broken;
    await assert.rejects(tailscaleLocalApi(fake.socket).status(), (error: unknown) => {
      assert.ok(error instanceof LocalApiError, String(error));
      assert.equal(error.stage.name, stage);
      assert.match(error.message, message);
      return true;
    });
    await fake.dispose();
  });
