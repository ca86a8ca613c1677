// Inspects processes through /proc, and sends them signals. If another process has reused a PID, it does not get the signal.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { deathPollMs, deathTimeoutMs } from './limits.ts';

/** Identifies a process uniquely. A PID can be reused, but not with the same start time. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Start time in clock ticks after boot, as in /proc. */
  readonly startTicks: string;
}

interface Stat {
  readonly state: string;
  readonly parent: number;
  readonly startTicks: string;
}

function statOf(pid: number): Stat | undefined {
  let text: string;
  try {
    text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return undefined;
  }
  // The name of the program is in parentheses, and may itself contain parentheses and spaces. So split only the text after the last
  // parenthesis.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return { state: fields[0] ?? '?', parent: Number(fields[1]), startTicks: fields[19] ?? '' };
}

/** Returns the process that currently has this PID; undefined if there is none. */
export function identityOf(pid: number): ProcessIdentity | undefined {
  const stat = statOf(pid);
  return stat === undefined ? undefined : { pid, startTicks: stat.startTicks };
}

/** Returns whether the process still exists and is not a zombie. */
export function isRunning({ pid, startTicks }: ProcessIdentity): boolean {
  const stat = statOf(pid);
  return stat !== undefined && stat.startTicks === startTicks && stat.state !== 'Z' && stat.state !== 'X';
}

function allPids(): number[] {
  return readdirSync('/proc').map(Number).filter(Number.isInteger);
}

/** Returns the children of a process, sorted by PID. Searches all of /proc, because some kernels do not list children. */
export function childrenOf(parent: number): ProcessIdentity[] {
  return allPids().flatMap(pid => {
    const stat = statOf(pid);
    return stat?.parent === parent ? [{ pid, startTicks: stat.startTicks }] : [];
  });
}

/** Returns all processes in the network namespaces with these inode numbers. */
export function processesInNetworks(inodes: ReadonlySet<number>): ProcessIdentity[] {
  return allPids().flatMap(pid => {
    try {
      const inode = Number(/^net:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/ns/net`))?.[1]);
      const identity = inodes.has(inode) ? identityOf(pid) : undefined;
      return identity === undefined ? [] : [identity];
    } catch {
      return [];
    }
  });
}

/** Sends a signal to a process if it still exists. @returns whether the signal was sent */
export function sendSignal(process_: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (!isRunning(process_)) return false;
  try {
    return process.kill(process_.pid, signal);
  } catch {
    return false;
  }
}

/** Waits until all processes have ended. @throws Error with the PIDs of processes that are still running after the timeout */
export async function untilGone(processes: readonly ProcessIdentity[]): Promise<void> {
  const deadline = performance.now() + deathTimeoutMs;
  for (;;) {
    const left = processes.filter(isRunning);
    if (left.length === 0) return;
    if (performance.now() > deadline)
      throw new Error(
        `killed processes still exist after ${deathTimeoutMs} ms: ${left.map(({ pid }) => pid).join(' ')}`,
      );
    await sleep(deathPollMs);
  }
}
