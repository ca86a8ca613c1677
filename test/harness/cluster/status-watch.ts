// Records what `clusterctl status` says while something happens.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Health } from '../../../src/api/health.ts';
import type { Host } from '../lab/host.ts';

const pollMs = 2000;

export interface Watched<Result> {
  readonly result: Result;
  /** The errors and warnings, each once. A check's name comes first. */
  readonly alarms: readonly string[];
  /** The same as `CODE MEMBER`. */
  readonly alarmCodes: readonly string[];
  /** The number of answers, and every other problem that they had. */
  readonly summary: string;
}

/** Asks the agent on `host` until `work` has ended. An agent that restarts gives no answer, which is not counted. */
export async function watchStatus<Result>(host: Host, work: () => Promise<Result>): Promise<Watched<Result>> {
  const seen = { alarms: new Map<string, string>(), progress: new Set<string>(), answers: 0 };
  let isOver = false;
  const poll = async () => {
    for (; !isOver; await sleep(pollMs)) {
      const { stdout } = await host.run(['clusterctl', 'status', '-o', 'json'], { timeoutMs: 300_000 });
      if (stdout === '') continue;
      seen.answers++;
      for (const { severity, check, code, member, text } of (JSON.parse(stdout) as Health).problems) {
        if (severity === 'progress') seen.progress.add(code);
        else if (severity !== 'notice') seen.alarms.set(`${code} ${member}`, `${check}: ${text}`);
      }
    }
  };
  const ended = work().finally(() => {
    isOver = true;
  });
  const [result] = await Promise.all([ended, poll()]);
  const summary = `${seen.answers} answers; in progress: ${[...seen.progress].join(', ') || 'nothing'}`;
  return { result, alarms: [...seen.alarms.values()], alarmCodes: [...seen.alarms.keys()], summary };
}
