// Runs a program that must succeed.
import { ServiceError } from '../model/service-error.ts';
import type { Host } from './host.ts';

/** Long enough to sync a file on a busy disk. */
const timeoutMs = 90_000;

/** Resolves with the output. @throws ServiceError */
export async function runChecked(host: Host, program: string, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await host.run(program, args, { timeoutMs });
  if (exitCode === 0) return stdout;
  throw new ServiceError('unexpected', `"${program} ${args.slice(0, 2).join(' ')}" failed: ${stderr}`, {
    hasWaited: true,
  });
}
