// Tests what counts as a sign that k3s does not enforce network policies.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host } from '../../../../src/host/host.ts';
import { PolicyWatch } from '../../../../src/integrations/k3s/node/network-policies.ts';

const skipped =
  'time="2026-12-20T03:13:51Z" level=warning msg="Skipping network policy controller start, ipset unavailable"';
const aborted =
  'E1220 03:18:20.819981     109 network_policy_controller.go:334] Aborting sync. Failed to run iptables-restore';
const hourMs = 3_600_000;

/** @param log undefined if journalctl does not finish */
function hostWith(log: string | undefined, invocation = 'first'): Host {
  const run = async (program: string) => {
    const stdout = program === 'journalctl' ? log : invocation;
    const hasTimedOut = stdout === undefined;
    return { exitCode: hasTimedOut ? 124 : 0, stdout: stdout ?? '', stderr: '', hasTimedOut };
  };
  return { run } as unknown as Host;
}

const codeAt = async (watch: PolicyWatch, host: Host, nowMs: number) =>
  (await watch.problem(host, 'agent', nowMs))?.code;

test('both lines of k3s are recognised', async () => {
  for (const line of [skipped, aborted])
    assert.equal(await codeAt(new PolicyWatch(), hostWith(line), 0), 'policies-off');
});

test("a user's pod that the kubelet quotes raises no alarm", async () => {
  for (const line of [skipped, aborted]) {
    const quoted = `E1220 03:18:20.819981     109 pod_workers.go:1324] "Error syncing pod" err=${JSON.stringify(line)}`;
    assert.equal(await codeAt(new PolicyWatch(), hostWith(`${quoted}\n\t${line}\n`), 0), undefined);
  }
});

test('the warning outlasts the rotation of the journal, and ends with a restart of k3s', async () => {
  const watch = new PolicyWatch();
  await codeAt(watch, hostWith(skipped), 0);
  assert.equal(await codeAt(watch, hostWith(''), hourMs), 'policies-off');
  assert.equal(await codeAt(watch, hostWith('', 'second'), 2 * hourMs), undefined);
});

test('a search that does not finish does not end the warning', async () => {
  const watch = new PolicyWatch();
  await codeAt(watch, hostWith(aborted), 0);
  assert.equal(await codeAt(watch, hostWith(undefined), hourMs), 'policies-off');
  assert.equal(await codeAt(watch, hostWith(''), 2 * hourMs), undefined);
});
