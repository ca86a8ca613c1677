// Runs systemctl.
import type { Host } from '../host.ts';
import { commandTimeoutMs } from '../limits.ts';
import { ServiceError } from '../service-error.ts';
import { unitTimeoutMs } from './limits.ts';

export async function isActive(host: Host, unit: string): Promise<boolean> {
  const { exitCode } = await host.run('systemctl', ['is-active', '--quiet', unit], {
    timeoutMs: commandTimeoutMs,
  });
  return exitCode === 0;
}

/** @throws ServiceError if systemctl fails */
export async function systemctl(host: Host, ...args: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await host.run('systemctl', args, { timeoutMs: unitTimeoutMs });
  if (exitCode !== 0)
    throw new ServiceError('unit-failed', false, `"systemctl ${args.join(' ')}" failed: ${stderr}`, true);
}
