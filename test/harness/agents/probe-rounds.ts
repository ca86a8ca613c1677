// Measures time in membership probes. Use this to check that something does not happen: unlike a sleep, it waits longer if the agents are
// slow, and fails if they are stuck.
import assert from 'node:assert/strict';
import { exec } from '../exec.ts';
import type { Machine } from '../lab/machine.ts';
import { waitFor } from '../wait-for.ts';

const getMetrics = String.raw`exec 3<>/dev/tcp/127.0.0.1/7480 && printf 'GET /metrics HTTP/1.0\r\nHost: 127.0.0.1:7480\r\n\r\n' >&3 && cat <&3`;

async function answeredProbes(machines: readonly Machine[]): Promise<number> {
  let sum = 0;
  for (const machine of machines) {
    const metrics = (await exec(machine, getMetrics)).trim();
    const [, count] = /^clusteros_probe_duration_seconds_count (\d+)$/m.exec(metrics) ?? [];
    assert.ok(count, metrics);
    sum += Number(count);
  }
  return sum;
}

/** Waits for more rounds of answered probes. A round has one probe for each pair of machines, and takes about a second. */
export async function untilProbeRounds(machines: readonly Machine[], rounds: number): Promise<void> {
  const pairs = (machines.length * (machines.length - 1)) / 2;
  const wanted = (await answeredProbes(machines)) + rounds * pairs;
  await waitFor(async () => (await answeredProbes(machines)) >= wanted, {
    timeoutMs: 60_000,
    what: `${rounds} rounds of probes`,
  });
}
