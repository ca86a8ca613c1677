// Runs the programs that change accounts.
import type { Host } from '../../host/host.ts';
import { runChecked } from '../../host/run-checked.ts';
import { accountTimeoutMs } from './limits.ts';

/** Runs a program such as useradd. @throws Error with the program's output if it fails */
export async function runAccountTool(
  host: Host,
  program: string,
  args: readonly string[],
  expected: readonly number[] = [0],
): Promise<void> {
  await runChecked(host, program, args, {
    timeoutMs: accountTimeoutMs,
    accepted: expected,
    explain({ exitCode, stdout, stderr }) {
      const output = `${stderr}${stdout}`.trim().replace(/\s+/g, ' ');
      return new Error(output || `exit code ${exitCode}`);
    },
  });
}
