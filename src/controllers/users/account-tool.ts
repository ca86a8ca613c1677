// Runs the programs that change accounts.
import type { Host } from '../../host/host.ts';
import { accountTimeoutMs } from './limits.ts';

/** Runs a program such as useradd. @throws Error with the program's output if it fails */
export async function runAccountTool(
  host: Host,
  program: string,
  args: readonly string[],
  expected: readonly number[] = [0],
): Promise<void> {
  const { exitCode, stdout, stderr } = await host.run(program, args, { timeoutMs: accountTimeoutMs });
  if (!expected.includes(exitCode))
    throw new Error(`${stderr}${stdout}`.trim().replace(/\s+/g, ' ') || `exit code ${exitCode}`);
}
