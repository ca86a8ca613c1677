// Checks a configuration before a daemon uses it. scontrol checks the syntax, and slurmd checks for conflicting settings. Other errors,
// such as a missing plugin, appear only when a daemon starts.

import { wasKilled } from '../../../host/child-process.ts';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { oneLine } from '../../../model/one-line.ts';
import { unexpected } from '../../../model/service-error.ts';
import { confCheckTimeoutMs } from '../limits.ts';
import { files, folders } from '../names.ts';

/**
 * Settings that need an extra file next to slurm.conf. If that file is missing, SLURM's daemons wait for a minute and then exit
 * (observed with 22.05 and 24.11).
 */
const companionFiles: readonly (readonly [RegExp, string])[] = [
  [/^TopologyPlugin=topology\/(tree|block)/im, 'topology.conf'],
  [/^JobContainerType=job_container\/tmpfs/im, 'job_container.conf'],
  [/^BurstBufferType=burst_buffer\//im, 'burst_buffer.conf'],
];

/**
 * Why SLURM cannot use the configuration `text`; undefined if it can, or if SLURM is not installed.
 * @throws ServiceError if scontrol times out or is killed; the configuration may still be valid
 */
export async function faultIn(host: Host, text: string): Promise<string | undefined> {
  if ((await host.which('scontrol')) === undefined) return undefined;
  for (const [pattern, name] of companionFiles) {
    const setting = pattern.exec(text)?.[0];
    const path = `${folders.conf}/${name}`;
    if (setting !== undefined && (await host.readFile(path)) === undefined)
      return `${setting} needs ${path} on every machine, but the file is missing on this machine`;
  }
  await host.writeFile(files.checkedConf, text, { mode: 0o600 });
  try {
    const parse = [`SLURM_CONF=${files.checkedConf}`, 'scontrol', 'show', 'hostnames', 'x'];
    const outcome = await host.run('env', parse, { timeoutMs: commandTimeoutMs });
    const { exitCode, stdout, stderr } = outcome;
    if (exitCode === 0) return await contradictionIn(host);
    if (wasKilled(outcome))
      throw unexpected(`cannot check the SLURM settings: ${stderr}`, { hasWaited: true });
    const output = `${stderr}${stdout}`.replaceAll(/^scontrol: (error|fatal): (_parse_next_key: )?/gm, '');
    return oneLine(output.replace(/^Unable to process configuration.*/m, '')) || undefined;
  } finally {
    await host.removeFile(files.checkedConf);
  }
}

/**
 * The fatal error that slurmd reports for the checked configuration, such as "PrologFlags=Contain is required for use with
 * job_container/tmpfs"; undefined if there is none. With -G, slurmd prints the node's GPUs and exits (slurmd(8)). In 24.11, however, slurmd
 * keeps running and has to be killed after the timeout.
 */
async function contradictionIn(host: Host): Promise<string | undefined> {
  // slurmd logs "Unable to find node record for NAME" to the journal. The name tells the reader that this is harmless.
  const args = ['-G', '-N', 'dummy-node-for-settings-check', '-f', files.checkedConf];
  const { stdout, stderr } = await host.run('slurmd', args, { timeoutMs: confCheckTimeoutMs });
  const [, fatal] = /fatal: (.+)/.exec(`${stderr}${stdout}`) ?? [];
  return fatal && oneLine(fatal);
}
