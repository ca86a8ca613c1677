// Detects systemd, and runs systemctl.
import { randomUUID } from 'node:crypto';
import { ServiceError } from '../model/service-error.ts';
import { keepFiles, logEnd, textOf } from './file-text.ts';
import type { Host, Outcome, RunOptions } from './host.ts';
import { commandTimeoutMs, systemdReloadTimeoutMs } from './limits.ts';

export async function hasSystemd(host: Host): Promise<boolean> {
  return (await textOf(host, '/proc/1/comm'))?.trim() === 'systemd';
}

export async function isActive(host: Host, unit: string): Promise<boolean> {
  const { exitCode } = await host.run('systemctl', ['is-active', '--quiet', unit], {
    timeoutMs: commandTimeoutMs,
  });
  return exitCode === 0;
}

/** Whether a unit is running. Unlike {@link isActive}, this includes a oneshot service. */
export async function isBusy(host: Host, unit: string): Promise<boolean> {
  if (!(await hasSystemd(host))) return false;
  return /^(de)?activ/.test(await systemctl(host, 'show', '--value', '--property=ActiveState', unit));
}

/** Resolves with the output. @throws ServiceError `unit-failed` */
export async function systemctl(host: Host, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await host.run('systemctl', args, {
    timeoutMs: systemdReloadTimeoutMs,
  });
  if (exitCode === 0) return stdout;
  throw new ServiceError('unit-failed', false, `"systemctl ${args.join(' ')}" failed: ${stderr}`, true);
}

/**
 * Runs a command as a user, outside the agent's unit. The user can take control of any process with their UID, and inside the unit such a
 * process could bind the cluster's ports, use the agent's priority, and tell systemd that the agent hangs.
 * @param command the arguments of setpriv(1)
 */
export async function runAsUser(
  host: Host,
  command: readonly string[],
  options: RunOptions,
): Promise<Outcome> {
  if (!(await hasSystemd(host))) return host.run('setpriv', command, options);
  const scope = [
    '--quiet',
    '--collect',
    '--scope',
    '--slice=user.slice',
    '--',
    'choom',
    '--adjust',
    '0',
    '--',
  ];
  return host.run('systemd-run', [...scope, 'setpriv', ...command], options);
}

/**
 * Runs a command outside the agent's sandbox, where it can mount file systems or read the kernel's log. Resolves with the end of its output
 * if it fails or times out, and with undefined if it succeeds.
 * @param name name of the command's unit; by default a random one
 */
export async function failureUnconfined(
  host: Host,
  command: readonly string[],
  timeoutS: number,
  name = `clusteros-${randomUUID()}`,
): Promise<string | undefined> {
  const limited = ['--verbose', '--kill-after=2', String(timeoutS), ...command];
  const options = { timeoutMs: (timeoutS + 5) * 1000 };
  if (!(await hasSystemd(host))) {
    const { exitCode, stdout, stderr } = await host.run('timeout', limited, options);
    return exitCode === 0 ? undefined : `${stdout}${stderr}`.trim();
  }
  // --wait and --pipe need D-Bus, which a server may not have. Without them, systemd-run still waits for a oneshot service.
  const output = `/run/${name}.out`;
  await host.writeFile(output, '', { mode: 0o600, isVolatile: true });
  const properties = [`StandardOutput=append:${output}`, 'LogLevelMax=err'].map(each => `--property=${each}`);
  const unit = ['--quiet', '--collect', `--unit=${name}`, '--service-type=oneshot', ...properties];
  // systemd would replace variables in the arguments.
  const literal = limited.map(each => each.replaceAll('$', () => '$$'));
  try {
    const { exitCode } = await host.run('systemd-run', [...unit, '--', 'timeout', ...literal], options);
    return exitCode === 0 ? undefined : (await logEnd(host, output)).trim();
  } finally {
    await host.removeFile(output);
  }
}

/** Like {@link failureUnconfined}. @throws ServiceError */
export async function runUnconfined(host: Host, command: readonly string[]): Promise<void> {
  const output = await failureUnconfined(host, command, systemdReloadTimeoutMs / 1000);
  if (output !== undefined)
    throw new ServiceError('unexpected', false, `"${command.join(' ')}" failed: ${output}`, true);
}

/** Whether systemd is stopping the unit only to start it again, as `systemctl restart` and package upgrades do. */
export async function isRestarting(host: Host, unit: string): Promise<boolean> {
  if (!(await hasSystemd(host))) return false;
  const args = ['list-jobs', '--no-legend', '--full', unit];
  const { stdout } = await host.run('systemctl', args, { timeoutMs: commandTimeoutMs });
  // The columns are JOB, UNIT, TYPE and STATE.
  return /^\s*\d+\s+\S+\s+(try-)?restart\s/m.test(stdout);
}

export const agentUnit = 'node-agent.service';

/** Properties that give a unit priority over users and jobs (deploy/systemd/clusteros.slice). */
export const controlPlane = ['Slice=clusteros.slice', 'OOMScoreAdjust=-900'] as const;

/** Like {@link keepFiles}, and reloads systemd after a change. @throws ServiceError */
export async function keepUnits(
  host: Host,
  texts: Readonly<Record<string, string | undefined>>,
): Promise<boolean> {
  if (!(await keepFiles(host, texts))) return false;
  await systemctl(host, 'daemon-reload').catch(async error => {
    // Without the files, the next pass tries again.
    for (const path of Object.keys(texts)) await host.removeFile(path);
    throw error;
  });
  return true;
}

export const hasDesktop = async (host: Host) =>
  (await host.listFolder('/etc/systemd/system')).includes('display-manager.service');
