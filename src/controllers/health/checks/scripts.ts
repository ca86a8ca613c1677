// Runs the lab's own checks: the programs in /etc/clusteros/checks.d. A check fails if its program exits with a code other than 0.
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { tryRun } from '../../../host/run-checked.ts';
import { failureUnconfined } from '../../../host/systemd.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { HealthCheck } from '../check.ts';

const timeoutS = 20;
/** Leaves out hidden files, and the backups of editors and of dpkg. */
const namePattern = /^(?!.*\.(dpkg-\w+|bak|orig|swp)$)\w[\w.-]{0,63}$/;

export async function scriptChecks(host: Host, configDir: string): Promise<readonly HealthCheck[]> {
  const folder = `${configDir}/checks.d`;
  const names = (await host.listFolder(folder)).filter(name => namePattern.test(name));
  return names.map(name => ({
    name: `checks.d/${name}`,
    effect: 'drain',
    run: () => runScript(host, folder, `${folder}/${name}`),
  }));
}

async function runScript(host: Host, folder: string, path: string): Promise<Problem | undefined> {
  // This also refuses a link, because anybody may be able to replace its target.
  const unsafe = [
    folder,
    path,
    '-maxdepth',
    '0',
    '(',
    '!',
    '-user',
    'root',
    '-o',
    '-perm',
    '/022',
    ')',
    '-print',
    '-quit',
  ];
  const found = await tryRun(host, 'find', unsafe, { timeoutMs: commandTimeoutMs });
  const isSafe = found?.length === 0;
  if (!isSafe) return newProblem('script-unsafe', { path });
  // The agent's sandbox would hide the kernel's log and forbid tools such as smartctl.
  const output = await failureUnconfined(host, [path], timeoutS);
  if (output === undefined) return undefined;
  if (output.includes('timeout: sending signal'))
    return newProblem('script-failed', { path, how: `did not finish within ${timeoutS} s` });
  return newProblem('script-failed', { path, how: `failed${output && `: ${output.split('\n').at(-1)}`}` });
}
