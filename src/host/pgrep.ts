// Looks for processes with pgrep(1). On an overloaded machine it can time out, which must never be taken for "there are none".
import { ServiceError } from '../model/service-error.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';

/** Returns the PIDs of the processes that match. @throws ServiceError if pgrep fails or times out */
export async function pgrep(host: Host, ...match: readonly string[]): Promise<readonly number[]> {
  const { exitCode, stdout, stderr } = await host.run('pgrep', match, { timeoutMs: commandTimeoutMs });
  if (exitCode !== 0 && exitCode !== 1) throw new ServiceError('unexpected', `pgrep failed: ${stderr}`);
  return (stdout.match(/\d+/g) ?? []).map(Number);
}
