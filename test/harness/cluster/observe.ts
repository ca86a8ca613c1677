// What the health tests ask a cluster.
import assert from 'node:assert/strict';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';
import { asUser, user } from './cluster.ts';

/** Runs a script, and resolves with its exit code and all its output. */
export async function attempt(host: Host, script: string): Promise<{ exitCode: number; text: string }> {
  const { exitCode, stdout, stderr } = await host.run(['bash', '-c', script], { timeoutMs: 300_000 });
  return { exitCode, text: `${stdout}${stderr}` };
}

/** Waits until the output of a script matches, and resolves with that output. */
export async function untilOutput(
  host: Host,
  script: string,
  pattern: RegExp,
  timeoutMs = 180_000,
): Promise<string> {
  let text = '';
  const matches = async () => {
    ({ text } = await attempt(host, script));
    return pattern.test(text);
  };
  await waitFor(matches, {
    what: `"${script}" to print ${pattern}`,
    timeoutMs,
    explain: () => text,
  });
  return text;
}

export const untilStatus = (host: Host, pattern: RegExp) => untilOutput(host, 'clusterctl status', pattern);

export const untilNode = (host: Host, name: string, pattern: RegExp) =>
  untilOutput(host, `sinfo -h -n ${name} -o '%T %E'`, pattern);

let jobs = 0;

/** Runs a job that writes to the user's home folder on `host`, and checks the result. */
export async function runJobOn(host: Host): Promise<void> {
  const file = `/cluster/home/${user}/job-${++jobs}`;
  const sbatch = `sbatch --wait --mem=10 -w ${host.name} -D /cluster/home/${user} --wrap 'hostname >${file}' >/dev/null`;
  assert.equal(
    await exec(host, asUser(`${sbatch} && cat ${file}`), { timeoutMs: 240_000 }),
    `${host.name}\n`,
  );
}

export const secondsSince = (startMs: number) => ((performance.now() - startMs) / 1000).toFixed(0);
