// Runs a series of leader changes of the same kind, and summarises the times until the other members know the new leader and until a write
// succeeds.

import { type Sample, seconds, single, summary, type Unit } from '../testbed/samples.ts';
import type { Figure } from '../testbed/table.ts';
import type { Cluster } from './cluster.ts';
import { measureLeaderChange } from './leader-change.ts';
import { cooldownMs, leaderChangeTimeoutMs } from './limits.ts';
import type { Member } from './member.ts';
import type { RowContext } from './row-context.ts';

export interface Fault {
  /** The label in the table. */
  readonly what: string;
  readonly unit?: Unit;
  /** Whether to run each test a second time without the client, because the client's writes cause some load. */
  readonly alsoQuiet?: boolean;
  /** Goals to show in the table; empty if there is no goal. */
  readonly goals: { readonly known: string; readonly written: string };
  /** Makes the leader fail. @returns the time of the failure */
  inject(cluster: Cluster, leader: Member, successor: Member): number;
  /** Restarts or resumes the previous leader. */
  recover(cluster: Cluster, former: Member): Promise<void>;
}

export async function trials(context: RowContext, fault: Fault): Promise<Figure[]> {
  const { what, goals, unit = seconds } = fault;
  const [quiet, known, written, terms]: [Sample[], Sample[], Sample[], number[]] = [[], [], [], []];
  await context.withCluster(async cluster => {
    const trial = async (run: number, isQuiet: boolean) => {
      const former = cluster.leader();
      const result = await measureLeaderChange(
        cluster,
        (leader, successor) => fault.inject(cluster, leader, successor),
        isQuiet,
      );
      terms.push(result.terms);
      const how = isQuiet ? '' : `, a write after ${single(result.written, unit)}`;
      context.logProgress(
        `${what}, run ${run}, leader ${former.spec.name}: the others know a new leader after ${single(result.known, unit)}` +
          `${how}, terms: ${result.terms}`,
      );
      await fault.recover(cluster, former);
      await cluster.untilHealthy();
      await cluster.wait(cooldownMs);
      return result;
    };
    for (let run = 1; run <= context.runs; run += 1) {
      if (fault.alsoQuiet) quiet.push((await trial(run, true)).known);
      const result = await trial(run, false);
      known.push(result.known);
      written.push(result.written);
    }
  });
  const inOne = terms.filter(count => count === 1).length;
  const knows = `${what} → all others know the new leader`;
  const figures: Figure[] = [
    { what: knows, goal: goals.known, text: summary(known, unit, leaderChangeTimeoutMs) },
    {
      what: `${what} → first client write through another member`,
      goal: goals.written,
      text: summary(written, unit, leaderChangeTimeoutMs),
    },
    { what: `${what}: elections that took only one term`, text: `${inOne} of ${terms.length}` },
  ];
  if (fault.alsoQuiet)
    figures.unshift({
      what: `${knows} (without client load)`,
      text: summary(quiet, unit, leaderChangeTimeoutMs),
    });
  return figures;
}
