// Looks for processes with pgrep(1). On an overloaded machine it can time out, which must never be taken for "there are none".

import { unexpected } from '../model/service-error.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';
import { runChecked } from './run-checked.ts';

const noMatch = 1;

/** Returns the PIDs of the processes that match. @throws ServiceError if pgrep fails or times out */
export async function pgrep(host: Host, ...match: readonly string[]): Promise<readonly number[]> {
  const stdout = await runChecked(host, 'pgrep', match, {
    timeoutMs: commandTimeoutMs,
    accepted: [0, noMatch],
    explain: ({ stderr }) => unexpected(`pgrep failed: ${stderr}`),
  });
  return (stdout.match(/\d+/g) ?? []).map(Number);
}

/** Resolves with true only if it is certain that no process matches. */
export async function hasNoProcess(host: Host, ...match: readonly string[]): Promise<boolean> {
  const { exitCode } = await host.run('pgrep', match, { timeoutMs: commandTimeoutMs });
  return exitCode === noMatch;
}
