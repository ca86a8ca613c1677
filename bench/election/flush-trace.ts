// Counts disk flushes with strace. strace slows the processes down, so do not measure anything else at the same time.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../../test/harness/lab/child.ts';
import { waitFor } from '../../test/harness/wait-for.ts';
import type { Resources } from '../testbed/resources.ts';
import { traceTimeoutMs, traceWindowMs } from './limits.ts';
import type { Member } from './member.ts';

const calls = ['fsync', 'fdatasync', 'sync_file_range', 'syncfs', 'sync', 'msync'];

/**
 * Returns the number of disk flushes per second for each member.
 * @param write writes an entry after the measurement. strace must report the resulting flush, which proves that the trace works
 */
export async function traceFlushes(
  members: readonly Member[],
  resources: Resources,
  write: () => Promise<void>,
): Promise<ReadonlyMap<Member, number>> {
  const namespace = await resources.namespace('trace');
  const traces: [Member, Child][] = [];
  for (const member of members) {
    const { pid } = member.child;
    const trace = await resources.spawn(namespace, [
      'strace',
      '-f',
      '-e',
      `trace=${calls}`,
      '-p',
      String(pid),
    ]);
    await waitFor(() => trace.stderr.some(line => line.includes('attached')), {
      timeoutMs: traceTimeoutMs,
      what: `strace to be attached to ${member.spec.name}`,
      explain: () => trace.stderr.join('\n'),
    });
    traces.push([member, trace]);
  }
  const before = traces.map(([, trace]) => flushesIn(trace));
  await sleep(traceWindowMs);
  const rates = traces.map(
    ([member, trace], index) =>
      [member, (1000 * (flushesIn(trace) - (before[index] ?? 0))) / traceWindowMs] as const,
  );
  const total = () => traces.reduce((sum, [, trace]) => sum + flushesIn(trace), 0);
  const atEnd = total();
  await write();
  await waitFor(() => total() > atEnd, { timeoutMs: traceTimeoutMs, what: 'strace to see a durable write' });
  for (const [, trace] of traces) {
    trace.kill('SIGINT'); // strace detaches from the process
    await trace.exited;
  }
  return new Map(rates);
}

/**
 * Counts the flushes in the output of strace. If strace prints a second line for a slow call, that line has no parenthesis after the name
 * and is not counted.
 */
function flushesIn({ stderr }: Child): number {
  const call = new RegExp(`\\b(?:${calls.join('|')})\\(`);
  return stderr.filter(line => call.test(line)).length;
}
