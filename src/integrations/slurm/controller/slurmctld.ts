// Starts and stops slurmctld. Never starts slurmctld while it might still be running on another node. If slurmctld rejects the
// configuration, the agent retries with a fallback configuration.
import { dirname } from 'node:path';
import { isGenerated, logEnd, sizeOf, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { isTimeout } from '../../../host/run-checked.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { Copies } from '../../../reconcile/copies.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import { whileRefusing } from '../../nftables/refusal.ts';
import {
  deathOf,
  killDaemon,
  pidOf,
  slowStart,
  slurmctld,
  startDaemon,
  stopDaemon,
} from '../daemons/daemons.ts';
import { ensureLog, protectFolders } from '../daemons/folders.ts';
import {
  controllerAnswerTimeoutMs,
  controllerStopTimeoutMs,
  logLineLengthMax,
  pausedStopTimeoutMs,
  slurmdAnswerTimeoutMs,
  slurmQueryTimeoutMs,
  stateRoomBytesMin,
  stopPollMs,
} from '../limits.ts';
import { controllerPort, files, folders, leaseEndText } from '../names.ts';
import { startKeeping } from '../unsaved-jobs/guarded-start.ts';
import { supervisedSlurmctld } from './lease.ts';

/** Remembers a configuration that SLURM rejected, so that the agent does not try it again until the desired configuration changes. */
export interface ConfRefusal {
  /** The rejected configuration; empty if there is none. */
  text: string;
  /** Human-readable reason why SLURM rejected the configuration. */
  why: string;
}

export interface Start {
  readonly copies: Copies;
  readonly refusal: ConfRefusal;
  readonly beginsInMs: () => number;
  /** Renews slurmctld's lease. slurmctld is paused if the lease is not renewed in time (lease.ts). */
  readonly renewLease: () => Promise<void>;
  /** The current time, in milliseconds since the Unix epoch. */
  readonly wallMs: () => number;
  readonly conf: string;
  /** The configuration to use if slurmctld rejects `conf`. Running with old settings is better than not running at all. */
  readonly fallback: string;
  /** Whether the previous slurmctld ran on this machine and saved its whole state. */
  readonly saved?: boolean;
}

/** @throws ServiceError when slurmctld fails with both configurations */
export async function startWithFallback(host: Host, start: Start): Promise<void> {
  const { conf, fallback, refusal } = start;
  if (!(await rejectionOf(host, start))) return;
  // Wrong settings fail every time. One failure can have any cause, and the configuration would never be tried again.
  const rejection = await rejectionOf(host, { ...start, saved: false });
  if (!rejection) return;
  await startAnswering(host, { ...start, conf: fallback, saved: false });
  Object.assign(refusal, { text: conf, why: rejection.message });
}

/** Starts slurmctld. Resolves with the error if its configuration may be the cause. @throws any other error */
async function rejectionOf(host: Host, start: Start): Promise<ServiceError | undefined> {
  const logLength = await sizeOf(host, files.controllerLog);
  try {
    await startAnswering(host, start);
    return undefined;
  } catch (error) {
    // A lost lease does not mean that the configuration is wrong.
    const logged = await logEnd(host, files.controllerLog, logLength);
    if (logged.includes(leaseEndText) || start.beginsInMs() > 0) throw expired();
    if (!(error instanceof ServiceError) || start.conf === start.fallback) throw error;
    // Neither does a busy machine.
    if (error.reason === slowStart || isTimeout(error)) throw error;
    await stopDaemon(host, slurmctld);
    return error;
  }
}

function expired(): ServiceError {
  return new ServiceError(newProblem('lease-expired'), { hasWaited: true });
}

async function startAnswering(host: Host, start: Start): Promise<void> {
  try {
    await startController(host, start);
  } catch (error) {
    // Without accounting, slurmctld 24.11 generates a cluster ID and saves it in the file `clustername`. If slurmdbd later assigns a
    // different ID, slurmctld refuses to start until that file is deleted.
    if (!(error instanceof ServiceError && /CLUSTER ID MISMATCH/.test(error.message))) throw error;
    await host.removeFile(`${folders.state}/clustername`);
    await startController(host, start);
  }
}

/** @throws ServiceError `lease-expired` when this node is not (or is no longer) allowed to run slurmctld */
async function startController(
  host: Host,
  { copies, beginsInMs: begins, renewLease, wallMs, conf, saved = false }: Start,
): Promise<void> {
  if (begins() > 0) throw expired();
  await protectFolders(host);
  await copies.recover(folders.state);
  await host.ensureFolder(folders.state, { mode: 0o700, owner: 'slurm' });
  await ensureLog(host, slurmctld, 'slurm');
  await host.ensureFolder(dirname(files.controllerPid), { mode: 0o755, owner: 'slurm' });
  await startKeeping(host, { conf, saved, wallMs: wallMs() }, async () => {
    await renewLease();
    await startDaemon(host, slurmctld, supervisedSlurmctld);
  });
  await awaitController(host);
}

/**
 * If a configuration file is missing, slurmctld waits for a minute and does not respond to requests. Its log then ends with a line that
 * matches this pattern.
 */
const missingFile = /cannot stat file (\S+): .*retrying/;

/**
 * Resolves with whether slurmctld responds within a few seconds. A timeout is not an error, because slurmctld may still be loading a large queue.
 * @throws ServiceError with the reason when slurmctld has exited or is waiting for a missing file; Waiting
 */
export async function awaitController(host: Host): Promise<boolean> {
  const times = { timeoutMs: controllerAnswerTimeoutMs, pollMs: stopPollMs };
  let answer = 'failed';
  await waitUntil(host, times, async () => {
    // Check the port first. If the local slurmctld does not respond, SLURM's commands try the other controllers, which takes several
    // seconds if one of them is down.
    const listens = await host.accepts('127.0.0.1', controllerPort, slurmdAnswerTimeoutMs);
    if ((await pidOf(host, slurmctld)) === undefined) throw await deathOf(host, slurmctld);
    if (listens) answer = await askQueue(host);
    if (answer === 'answered') return true;
    // Each query would wait for its timeout, and only the next pass writes the new address into slurm.conf.
    if (listens && (await hasLostAddress(host)))
      throw new Waiting('answering', 'waiting for the address of this machine');
    const log = (await logEnd(host, files.controllerLog)).trimEnd();
    const file = missingFile.exec(log.slice(log.lastIndexOf('\n') + 1).slice(0, logLineLengthMax))?.[1];
    if (file !== undefined)
      throw new ServiceError(newProblem('conf-file-missing', { file }), { hasWaited: true });
    // A query that has timed out has used up the time.
    return answer === 'silent';
  });
  return answer === 'answered';
}

async function hasLostAddress(host: Host): Promise<boolean> {
  const [, ip] =
    /^SlurmctldHost=.*\(((?!127\.)[\d.]+)\)/m.exec(await textOrEmpty(host, files.slurmConf)) ?? [];
  return ip !== undefined && host.addresses().length > 0 && !host.addresses().includes(ip);
}

export async function askQueue(
  host: Host,
  timeoutMs = slurmQueryTimeoutMs,
): Promise<'answered' | 'silent' | 'failed'> {
  // Root has hardly any jobs, so the length of the queue does not delay the answer.
  const { exitCode, hasTimedOut } = await host.run('squeue', ['--noheader', '--user=root'], { timeoutMs });
  if (exitCode === 0) return 'answered';
  return hasTimedOut ? 'silent' : 'failed';
}

/** Whether the process is paused (proc(5): state T). A paused process keeps its port open but does not respond. */
async function isPaused(host: Host, pid: number): Promise<boolean> {
  return /^\d+ \(.*\) T /s.test(await textOrEmpty(host, `/proc/${pid}/stat`));
}

/**
 * Pauses slurmctld if it is managed by ClusterOS, in case its supervisor is late. Only the supervisor lets it continue. Resolves with true
 * if there is such a slurmctld.
 */
export async function pauseController(host: Host): Promise<boolean> {
  const pid = await ownController(host);
  return pid !== undefined && host.signal(pid, 'SIGSTOP');
}

/**
 * Stops slurmctld, and waits for it while it is paused, because it saves its queue only when it runs.
 * @param extendLease called repeatedly. If it resolves with false, a paused slurmctld will never continue, so it is killed
 * @returns whether slurmctld was running and has saved its whole state
 */
export async function stopController(host: Host, extendLease = async () => true): Promise<boolean> {
  const pid = await pidOf(host, slurmctld);
  if (pid === undefined) return false;
  // slurmctld resets the connections that arrive while it stops, and sbatch would fail. After a refusal, it tries again.
  return await whileRefusing(host, controllerPort, refusalS, async refuses => {
    if (refuses) await host.pause(lastRequestsMs);
    return await terminate(host, pid, extendLease);
  });
}

/** Time for the requests that are under way, and the longest time for which new ones are refused. */
const lastRequestsMs = 300;
const refusalS = 20;

async function terminate(host: Host, pid: number, extendLease: () => Promise<boolean>): Promise<boolean> {
  await host.signal(pid, 'SIGTERM');
  const hasEnded = async () => !(await host.isRunning(pid, slurmctld.program));
  let ranMs = 0;
  await waitUntil(host, { timeoutMs: pausedStopTimeoutMs, pollMs: stopPollMs }, async () => {
    if (await hasEnded()) return true;
    const mayContinue = await extendLease();
    if (await isPaused(host, pid)) return !mayContinue;
    ranMs += stopPollMs;
    return ranMs >= controllerStopTimeoutMs;
  });
  if (await hasEnded()) return true;
  await killDaemon(host, slurmctld, pid);
  return false;
}

/** Process ID of a running slurmctld that ClusterOS has configured; undefined if there is none. */
export async function ownController(host: Host): Promise<number | undefined> {
  const pid = await pidOf(host, slurmctld);
  return (await isGenerated(host, files.controllerConf)) ? pid : undefined;
}

/**
 * Returns an error if there is too little disk space for slurmctld's state. Returns undefined if there is enough space, or if the amount of
 * free space is unknown. With a full disk, slurmctld keeps running but rejects batch jobs, and any unsaved state is lost when it exits.
 */
export async function diskProblem(host: Host): Promise<ServiceError | undefined> {
  // On a node that has never been the controller, the state folder does not exist yet.
  const roomBytes =
    (await host.roomIn(folders.state, 'daemons')) ?? (await host.roomIn(folders.stateParent, 'daemons'));
  if (roomBytes === undefined || roomBytes >= stateRoomBytesMin) return undefined;
  return new ServiceError(newProblem('state-disk-full'), { isPermanent: true });
}
