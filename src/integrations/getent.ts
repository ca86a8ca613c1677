// Looks up this machine's users and groups, in local files or in a directory service.
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';
import { ServiceError } from './service-error.ts';

/** Returns the entries with these names or IDs (getent(1)), split into fields. @throws ServiceError when getent fails */
export async function entriesOf(
  host: Host,
  database: 'passwd' | 'group',
  keys: readonly string[],
): Promise<readonly (readonly string[])[]> {
  if (keys.length === 0) return [];
  const { exitCode, stdout, stderr } = await host.run('getent', [database, ...keys], {
    timeoutMs: commandTimeoutMs,
  });
  // Exit code 2: some names were not found.
  if (exitCode !== 0 && exitCode !== 2)
    throw new ServiceError('unexpected', false, `"getent ${database}" failed: ${stderr}`);
  return stdout.split('\n').map(line => line.split(':'));
}
