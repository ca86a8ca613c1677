// Starts and stops SLURM's daemons. The daemons run in the background and outlive the agent. A daemon is never started if it is already
// running: a second slurmctld would find the first one by its PID file and kill it.

import { wasKilled } from '../../../host/child-process.ts';
import { logEnd, sizeOf, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs, daemonAppearTimeoutMs } from '../../../host/limits.ts';
import { evictUsers } from '../../../host/port-holders.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { agentUnit, controlPlane, inUnit } from '../../../host/systemd.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { errorFrom } from '../errors.ts';
import { logLineLengthMax, logTailLines, stopDaemonTimeoutMs, stopPollMs } from '../limits.ts';
import { accountingPort, controllerPort, files, workerPort } from '../names.ts';

export interface Daemon {
  readonly program: 'munged' | 'slurmctld' | 'slurmd' | 'slurmdbd' | 'mariadbd';
  readonly pidFile: string;
  /** The log file. If the daemon exits, it writes the reason here rather than to standard error. */
  readonly log: string;
  /** The TCP ports that must not belong to a user when the daemon starts. */
  readonly ports?: readonly number[];
}

export const munged: Daemon = {
  program: 'munged',
  pidFile: '/run/munge/munged.pid',
  log: '/var/log/munge/munged.log',
};
export const slurmctld: Daemon = {
  program: 'slurmctld',
  pidFile: files.controllerPid,
  log: files.controllerLog,
  // slurmctld logs in to slurmdbd as soon as it starts.
  ports: [controllerPort, accountingPort],
};
export const slurmd: Daemon = {
  program: 'slurmd',
  pidFile: files.workerPid,
  log: files.workerLog,
  ports: [workerPort],
};
export const slurmdbd: Daemon = {
  program: 'slurmdbd',
  pidFile: files.accountingPid,
  log: files.accountingLog,
  ports: [accountingPort],
};

/** The `limit` of a step that starts a daemon. @param goal changes when an earlier failure no longer says anything */
export const startLimitOf = ({ log }: Daemon, goal = '') => ({ goal, burst: 5, place: log });

/** Process ID of a daemon; undefined if it is not running. */
export function pidOf(host: Host, { pidFile, program }: Daemon): Promise<number | undefined> {
  return host.runningPid(pidFile, program);
}

/** Whether a running daemon's program or one of SLURM's libraries has been deleted. The plugins that it loads next may not match it. */
export async function isReplaced(host: Host, daemon: Daemon): Promise<boolean> {
  const pid = await pidOf(host, daemon);
  return (
    pid !== undefined &&
    / \/usr\/\S*slurm\S* \(deleted\)$/m.test(await textOrEmpty(host, `/proc/${pid}/maps`))
  );
}

/** The node name with which slurmd was started; undefined if it is not running. */
export async function runningName(host: Host): Promise<string | undefined> {
  const pid = await pidOf(host, slurmd);
  return pid === undefined
    ? undefined
    : /\0-N\0([^\0]+)/.exec(await textOrEmpty(host, `/proc/${pid}/cmdline`))?.[1];
}

/** Returns a text that changes when one of the daemons starts or exits. */
export async function pidsOf(host: Host, daemons: readonly Daemon[]): Promise<string> {
  return (await Promise.all(daemons.map(each => pidOf(host, each)))).join();
}

/** The reason code of a start that has neither succeeded nor failed yet. */
export const slowStart = 'slow-start';

/** How long an earlier start gets, which is already known to be slow. Each look starts systemctl. */
const earlierStart = { timeoutMs: 15_000, pollMs: 250 };

type Command = readonly [string, ...string[]];

/** Returns `command` with a prefix that runs it as the system account `user`. The group slurm may use the disk's reserve. */
export function asUser(user: 'slurm' | 'mysql', command: Command): Command {
  return [
    'setpriv',
    `--reuid=${user}`,
    `--regid=${user}`,
    user === 'slurm' ? '--init-groups' : '--groups=slurm',
    ...command,
  ];
}

/**
 * Starts a daemon and waits for its PID file, so that the agent does not start a second instance.
 * @param command runs the daemon in the foreground
 * @param isProtected whether the daemon gets priority over users. Must be false if jobs stay in the daemon's control group
 * @throws ServiceError with the reason, taken from new log lines or the daemon's output
 */
export async function startDaemon(
  host: Host,
  daemon: Daemon,
  command: Command,
  isProtected = true,
): Promise<void> {
  const { program, log, ports = [] } = daemon;
  const isRunning = async () => (await pidOf(host, daemon)) !== undefined;
  await awaitEarlierStart(host, daemon);
  if (await isRunning()) return;
  // Ignore existing log lines, which describe earlier problems.
  const logLength = await sizeOf(host, log);
  // systemd keeps the daemon's previous unit as long as job steps are running in it, so each start needs a new unit name.
  const [uptimeS = ''] = (await textOrEmpty(host, '/proc/uptime')).split(' ');
  const unit = `clusteros-${program}-${uptimeS.replace('.', '')}`;
  const [launcher, ...args] = inOwnUnit(unit, command, isProtected);
  await evictUsers(host, ports);
  const launch = await host.run(launcher, args, { timeoutMs: commandTimeoutMs });
  const isLaunched = launch.exitCode === 0;
  const times = { timeoutMs: daemonAppearTimeoutMs, pollMs: stopPollMs };
  if (isLaunched && (await waitUntil(host, times, isRunning))) return;
  const logged = await logEnd(host, log, logLength);
  const isStarting = isLaunched && !/fatal|error/i.test(logged) && (await hasProcess(host, daemon));
  if (isStarting || wasKilled(launch)) throw new ServiceError(newProblem(slowStart, { program }));
  const printed = await journalOf(host, unit);
  throw errorFrom(attempt(daemon), fatalLineOf(logged) || fatalLineOf(printed) || launch.stderr);
}

/**
 * Waits until an earlier start has written its PID file or has ended, and stops it otherwise. A start that has timed out can still succeed.
 * A second daemon would then overwrite the PID file and exit, and the agent would never find the first one again.
 * @throws ServiceError if systemd does not answer
 */
async function awaitEarlierStart(host: Host, daemon: Daemon): Promise<void> {
  const isSettled = async () =>
    (await pidOf(host, daemon)) !== undefined || !(await hasProcess(host, daemon));
  if (!(await waitUntil(host, earlierStart, isSettled))) await onUnits(host, daemon, 'stop');
}

/** Whether systemd runs the daemon, even if there is no PID file yet. */
const hasProcess = async (host: Host, daemon: Daemon) =>
  /[1-9]/.test(await onUnits(host, daemon, 'show', '--property=MainPID'));

/** Runs systemctl on all units of a daemon, and resolves with its output. */
async function onUnits(host: Host, daemon: Daemon, ...args: readonly string[]): Promise<string> {
  const argv = [...args, `clusteros-${daemon.program}-*.service`];
  return await runChecked(host, 'systemctl', argv, {
    timeoutMs: commandTimeoutMs,
    explain: ({ stderr }) => errorFrom(attempt(daemon), stderr),
  });
}

/**
 * The command that runs a daemon in its own systemd unit (systemd-run(1)), so that restarting the agent does not stop the daemon. A
 * separate unit also exempts jobs from the agent's resource limits, and lets slurmd create cgroups for job steps.
 */
function inOwnUnit(unit: string, command: Command, isProtected: boolean): Command {
  const properties = [
    // Job steps must keep running when the unit stops, and slurmd must be able to create its own cgroups.
    'KillMode=process',
    'Delegate=yes',
    // slurmd asks systemd for its cgroups over D-Bus (cgroup_v2.html). After Debian has installed D-Bus, only the next boot starts it.
    'Wants=dbus.socket',
    'After=dbus.socket',
    // These limits match the unit files in the SLURM packages.
    'TasksMax=infinity',
    'LimitNOFILE=131072',
    'LimitMEMLOCK=infinity',
    'LimitSTACK=infinity',
    // At shutdown, the agent needs its daemons to hand over the controller role.
    `Before=${agentUnit}`,
    ...(isProtected ? controlPlane : []),
  ];
  return inUnit(command, { unit, type: 'exec', properties });
}

async function journalOf(host: Host, unit: string): Promise<string> {
  const args = [`--unit=${unit}`, `--lines=${logTailLines}`, '--output=cat', '--quiet', '--no-pager'];
  return (await host.run('journalctl', args, { timeoutMs: commandTimeoutMs })).stdout;
}

/** Waits until `answers` returns true. @throws ServiceError with the reason when the daemon has exited or does not respond in time */
export async function awaitAnswer(
  host: Host,
  daemon: Daemon,
  timeoutMs: number,
  answers: () => Promise<boolean>,
): Promise<void> {
  const isReady = await waitUntil(host, { timeoutMs, pollMs: stopPollMs }, async () => {
    if (await answers()) return true;
    if ((await pidOf(host, daemon)) === undefined) throw await deathOf(host, daemon);
    return false;
  });
  if (isReady) return;
  // The daemon may be replaying its log after a crash, or updating its tables.
  throw new ServiceError(newProblem('daemon-silent', { program: daemon.program, log: daemon.log }), {
    hasWaited: true,
  });
}

/** Returns an error that explains why a daemon exited, based on the last lines of its log. */
export async function deathOf(host: Host, daemon: Daemon): Promise<ServiceError> {
  const tail = (await logEnd(host, daemon.log)).trim().split('\n').slice(-logTailLines).join('\n');
  const { problem, isPermanent } = errorFrom(attempt(daemon), fatalLineOf(tail));
  // Do not retry in this pass, because waiting will not bring the daemon back.
  return new ServiceError(problem, { isPermanent, hasWaited: true });
}

/**
 * Stops a daemon with SIGTERM, followed by SIGKILL after a timeout. Resolves with true if the daemon was running and exited on SIGTERM,
 * which means that it saved all its state.
 */
export async function stopDaemon(
  host: Host,
  daemon: Daemon,
  limitMs: number = stopDaemonTimeoutMs,
): Promise<boolean> {
  const { program } = daemon;
  const pid = await pidOf(host, daemon);
  if (pid === undefined) return false;
  await host.signal(pid, 'SIGTERM');
  const times = { timeoutMs: limitMs, pollMs: stopPollMs };
  const hasEnded = async () => !(await host.isRunning(pid, program));
  if (await waitUntil(host, times, hasEnded)) return true;
  await killDaemon(host, daemon, pid);
  return false;
}

/** Kills a daemon and waits until it has exited. @throws ServiceError if it does not exit */
export async function killDaemon(host: Host, { program }: Daemon, pid: number): Promise<void> {
  await host.signal(pid, 'SIGKILL');
  const times = { timeoutMs: stopDaemonTimeoutMs, pollMs: stopPollMs };
  if (await waitUntil(host, times, async () => !(await host.isRunning(pid, program)))) return;
  throw new ServiceError(newProblem('daemon-does-not-stop', { program, pid }));
}

function attempt({ program, log }: Daemon): string {
  return `running ${program} (log file ${log})`;
}

/** The last line that mentions an error, or the last line if none does. */
function fatalLineOf(text: string): string {
  const lines = text.trim().split('\n');
  const line = lines.findLast(each => /fatal|error/i.test(each)) ?? lines.at(-1) ?? '';
  // Remove the timestamp, so that the same problem always produces the same report.
  return line.slice(0, logLineLengthMax).replace(/^\[[^\]]*\]\s*/, '');
}
