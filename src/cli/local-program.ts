// Runs a program of this machine, such as srun, as the user who runs clusterctl.
import { execFile } from 'node:child_process';
import { CliError, exitCode } from './exit.ts';
import type { Session } from './verb.ts';

/** Resolves with the output. @throws CliError if the program is missing, fails or exceeds the time limit of the command */
export function runLocal(
  { shell, timeoutMs }: Session,
  [program, ...args]: readonly [string, ...string[]],
  { input = '', env = {} }: { readonly input?: string; readonly env?: Readonly<Record<string, string>> } = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(
      program,
      args,
      { env: { ...shell.env, ...env }, timeout: timeoutMs },
      (error, stdout, stderr) => {
        if (!error) resolve(stdout);
        else if (error.code === 'ENOENT')
          reject(
            new CliError(
              exitCode.failed,
              `${program} is not installed here`,
              'run this command on a machine of the cluster',
            ),
          );
        else if (error.killed)
          reject(
            new CliError(exitCode.timedOut, `${program} did not finish in time`, 'run "clusterctl status"'),
          );
        else reject(new CliError(exitCode.failed, `${stdout}${stderr}`.trim() || `${program} failed`));
      },
    );
    // A program that exits without reading its input has already been reported.
    child.stdin?.on('error', () => {}).end(input);
  });
}
