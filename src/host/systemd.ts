// Detects systemd, runs systemctl, and starts commands in units of their own.

import { randomUUID } from 'node:crypto';
import { newProblem } from '../model/problems/catalogue.ts';
import { ServiceError, unexpected } from '../model/service-error.ts';
import { keepFiles, logEnd, textOf, textOrEmpty } from './file-text.ts';
import type { Host, Outcome, RunOptions } from './host.ts';
import { commandTimeoutMs, mountTimeoutMs, systemdReloadTimeoutMs } from './limits.ts';
import { runChecked, succeeds } from './run-checked.ts';
import { untraceable } from './untraceable.ts';

/** Everything else in this file needs systemd. An agent without it leaves its machine alone (`enabledControllers`). */
export async function hasSystemd(host: Host): Promise<boolean> {
  return (await textOf(host, '/proc/1/comm'))?.trim() === 'systemd';
}

export async function isActive(host: Host, unit: string): Promise<boolean> {
  return await succeeds(host, 'systemctl', ['is-active', '--quiet', unit], {
    timeoutMs: commandTimeoutMs,
  });
}

/** Whether a unit is running. Unlike {@link isActive}, this includes a oneshot service. */
export async function isBusy(host: Host, unit: string): Promise<boolean> {
  return /^(de)?activ/.test(await systemctl(host, 'show', '--value', '--property=ActiveState', unit));
}

/** Those of the units that run. Starts no program, because systemd has a link for each. */
export async function runningAmong(host: Host, names: readonly string[]): Promise<readonly string[]> {
  const links = await host.listFolder('/run/systemd/units');
  return names.filter(name => links.includes(`invocation:${name}`));
}

/** Resolves with the output. @throws ServiceError `unit-failed` */
export async function systemctl(host: Host, ...args: readonly string[]): Promise<string> {
  return await runChecked(host, 'systemctl', args, {
    timeoutMs: systemdReloadTimeoutMs,
    explain: ({ stderr }) =>
      new ServiceError(
        newProblem('unit-failed', { cause: `"systemctl ${args.join(' ')}" failed: ${stderr}` }),
        {
          hasWaited: true,
        },
      ),
  });
}

export type Command = readonly [program: string, ...args: string[]];

export interface TransientUnit {
  /** The name of the unit. While it runs, no other can have that name. */
  readonly unit?: string;
  /** systemd-run waits for a `oneshot` service to end, for an `exec` service to start, and runs a `scope` itself. */
  readonly type?: 'oneshot' | 'exec' | 'scope';
  /** Every user can read it. By default, it is the whole command. */
  readonly description?: string;
  /** As in a unit file, such as `Nice=10`. */
  readonly properties?: readonly string[];
  /** Starts the command only after this many seconds. */
  readonly delayS?: number;
}

/**
 * Returns the command that runs `command` in a unit of its own (systemd-run(1)). It is then outside the agent's sandbox, and outlives the
 * agent. --wait and --pipe are not offered, because they need D-Bus, which a server may not have.
 */
export function inUnit(
  command: readonly string[],
  { unit, type, description, properties = [], delayS }: TransientUnit,
): Command {
  // systemd 252 would write the command into the unit's file as its description, and could not read that file again at a reload.
  const hasLines = command.some(each => each.includes('\n'));
  const options = [
    ...(type ? [type === 'scope' ? '--scope' : `--service-type=${type}`] : []),
    ...(unit ? [`--unit=${unit}`] : []),
    ...(description || hasLines ? [`--description=${description ?? unit ?? command[0]}`] : []),
    ...(delayS === undefined ? [] : [`--on-active=${delayS}s`, '--timer-property=AccuracySec=1s']),
    ...properties.map(each => `--property=${each}`),
  ];
  // A service expands variables in its arguments, and replaces "$$" with "$" (systemd.service(5), COMMAND LINES).
  const literal = type === 'scope' ? command : command.map(each => each.replaceAll('$', () => '$$'));
  return ['systemd-run', '--quiet', '--collect', ...options, '--', ...literal];
}

/** Runs the command from {@link inUnit}. */
export function runInUnit(
  host: Host,
  command: readonly string[],
  unit: TransientUnit,
  options: RunOptions = { timeoutMs: systemdReloadTimeoutMs },
): Promise<Outcome> {
  const [program, ...args] = inUnit(command, unit);
  return host.run(program, args, options);
}

/** Starts a task that outlives the agent. @throws ServiceError */
export async function startTask(host: Host, command: readonly string[], unit: TransientUnit): Promise<void> {
  const { exitCode, stderr } = await runInUnit(host, command, unit);
  if (exitCode !== 0)
    throw new ServiceError(newProblem('unit-failed', { cause: `cannot start ${unit.unit}: ${stderr}` }), {
      hasWaited: true,
    });
}

/**
 * Runs a command as a user, who cannot attach to it. It works on her input, so it also stays outside the agent's unit. There, it could
 * bind the cluster's ports, use the agent's priority, and tell systemd that the agent hangs.
 * @param command the arguments of setpriv(1)
 */
export async function runAsUser(
  host: Host,
  command: readonly string[],
  options: RunOptions,
): Promise<Outcome> {
  const scope = {
    type: 'scope',
    description: 'ClusterOS works for a user',
    properties: ['Slice=user.slice'],
  } as const;
  return runInUnit(
    host,
    ['choom', '--adjust', '0', '--', 'setpriv', ...untraceable, ...command],
    scope,
    options,
  );
}

/**
 * Runs a command outside the agent's sandbox, where it can mount file systems or read the kernel's log. Resolves with the end of its output
 * if it fails or times out, and with undefined if it succeeds.
 * @param name name of the command's unit; by default a random one
 * @param more additional properties of the unit
 */
export async function failureUnconfined(
  host: Host,
  command: readonly string[],
  timeoutS: number,
  name?: string,
  more?: readonly string[],
): Promise<string | undefined> {
  const { hasFailed, output } = await outcomeUnconfined(host, command, timeoutS, name, more, false);
  return hasFailed ? output.trim() : undefined;
}

/** Like {@link failureUnconfined}, and resolves with the whole output of a command that succeeds. */
export async function outcomeUnconfined(
  host: Host,
  command: readonly string[],
  timeoutS: number,
  name = `clusteros-${randomUUID()}`,
  more: readonly string[] = [],
  needsOutput = true,
): Promise<{ readonly hasFailed: boolean; readonly output: string }> {
  const limited = ['--verbose', '--kill-after=2', String(timeoutS), ...command];
  const options = { timeoutMs: (timeoutS + 5) * 1000 };
  const output = `/run/${name}.out`;
  await host.writeFile(output, '', { mode: 0o600, isVolatile: true });
  // The agent also needs these commands to hand its roles over during a shutdown.
  const properties = [
    `StandardOutput=append:${output}`,
    'LogLevelMax=err',
    'DefaultDependencies=no',
    ...more,
  ];
  try {
    const { exitCode } = await runInUnit(
      host,
      ['timeout', ...limited],
      { unit: name, type: 'oneshot', properties },
      options,
    );
    if (exitCode !== 0) return { hasFailed: true, output: await logEnd(host, output) };
    return { hasFailed: false, output: needsOutput ? await textOrEmpty(host, output) : '' };
  } finally {
    await host.removeFile(output);
  }
}

/** Like {@link failureUnconfined}. @throws ServiceError */
export async function runUnconfined(
  host: Host,
  command: readonly string[],
  more: readonly string[] = [],
): Promise<void> {
  const output = await failureUnconfined(host, command, systemdReloadTimeoutMs / 1000, undefined, more);
  if (output !== undefined) throw unexpected(`"${command.join(' ')}" failed: ${output}`, { hasWaited: true });
}

/** Writes to a file in /sys or /proc/sys, which the agent's sandbox makes read-only. @throws ServiceError */
export async function setKernelParameter(host: Host, file: string, value: string): Promise<void> {
  const input = ['StandardInput=data', `StandardInputData=${btoa(value)}`];
  const output = await failureUnconfined(
    host,
    ['tee', file],
    systemdReloadTimeoutMs / 1000,
    undefined,
    input,
  );
  if (output !== undefined) throw unexpected(`cannot set ${file}: ${output}`, { hasWaited: true });
}

/**
 * Takes a mount away although it is in use. umount(8) may then still wait for a server, so the caller checks the result.
 * @param isForced fails the programs that wait for an NFS server
 */
export async function detachMount(host: Host, folder: string, isForced: boolean): Promise<void> {
  const options = ['--lazy', '--internal-only', '--no-canonicalize', ...(isForced ? ['--force'] : [])];
  await failureUnconfined(host, ['umount', ...options, folder], mountTimeoutMs / 1000);
}

/**
 * Deletes a mount point if it exists and is empty. That also takes the mounts on it out of all other namespaces, such as the agent's or a
 * user's (mount_namespaces(7)).
 */
export async function removeMountPoint(host: Host, folder: string): Promise<void> {
  await failureUnconfined(host, ['rmdir', folder], commandTimeoutMs / 1000);
}

/** Whether systemd is stopping the unit only to start it again, as `systemctl restart` and package upgrades do. */
export async function isRestarting(host: Host, unit: string): Promise<boolean> {
  const args = ['list-jobs', '--no-legend', '--full', unit];
  const { stdout } = await host.run('systemctl', args, { timeoutMs: commandTimeoutMs });
  // The columns are JOB, UNIT, TYPE and STATE.
  return /^\s*\d+\s+\S+\s+(try-)?restart\s/m.test(stdout);
}

/** Whether the machine is shutting down or rebooting. systemd then starts no unit with default dependencies. */
export async function isSystemStopping(host: Host): Promise<boolean> {
  if (!(await hasSystemd(host))) return false;
  const { stdout } = await host.run('systemctl', ['is-system-running'], { timeoutMs: commandTimeoutMs });
  return stdout.trim() === 'stopping';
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
