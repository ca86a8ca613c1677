// Keeps the control groups of jobs, and ends fork bombs through them (the kernel's admin-guide/cgroup-v2). SLURM 24.11 kills one process after
// another, and loses that race. Its slurmstepd also shares the job's memory, so it starves, and slurmd then hangs while it waits for it.
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs } from '../../../host/limits.ts';
import { readScript } from '../../../host/scripts.ts';
import { runUnconfined, systemctl } from '../../../host/systemd.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { confines } from '../config/node-conf.ts';
import { folders } from '../names.ts';

/** A job may lose some programs for lack of memory and go on, as on any cluster. A fork bomb loses several each second. */
const stormKills = 50;
/** On a slow machine, it loses only about twenty each minute, because all its processes wait for memory. */
const stalledStormKills = 10;
const stalledPercent = 90;
const stormWindowMs = 60_000;
/** The count must have risen at this many passes, because a large pool of workers can also die in one burst. */
const stormRises = 3;
const passMs = 10_000;

interface Sample {
  readonly atMs: number;
  /** How many processes the kernel has killed for lack of memory. */
  readonly kills: number;
  /** Whether the step has waited for memory nearly all the time. */
  readonly isStalled: boolean;
}

function hasRisenBy(killsMin: number, samples: readonly Sample[]): boolean {
  const counts = samples.map(each => each.kills);
  return Math.max(...counts) - Math.min(...counts) >= killsMin && new Set(counts).size > stormRises;
}

function isStorm(samples: readonly Sample[]): boolean {
  const stalled = samples.filter(each => each.isStalled);
  return hasRisenBy(stormKills, samples) || hasRisenBy(stalledStormKills, stalled);
}

/** Whether the scope for jobs has gone. slurmd creates it only when it starts, and cannot run any job without it. */
export async function hasLostScope(host: Host): Promise<boolean> {
  const names = await host.listFolder(folders.scopes);
  return names.length > 0 && !names.some(name => name.endsWith('slurmstepd.scope'));
}

/** slurmd cannot create its scope while systemd remembers a failed one. @throws ServiceError */
export const resetFailedScope = (host: Host) => systemctl(host, 'reset-failed', '*slurmstepd.scope');

/** Returns the control groups whose path below the scope for jobs matches `patterns`, one for each level. */
async function groupsMatching(host: Host, ...patterns: readonly RegExp[]): Promise<readonly string[]> {
  let paths: readonly string[] = [folders.scopes];
  for (const pattern of [/slurmstepd\.scope$/, ...patterns]) {
    const below = async (path: string) =>
      (await host.listFolder(path)).filter(name => pattern.test(name)).map(name => `${path}/${name}`);
    paths = (await Promise.all(paths.map(below))).flat();
  }
  return paths;
}

/** Returns the control group of each job. Its name ends with the job's ID. */
export const jobGroups = (host: Host) => groupsMatching(host, /^job_\d+$/);

/** Returns the control groups with the user's programs, one for each step. They do not contain slurmstepd. @param job an ID; default: all */
const stepGroups = (host: Host, job = '\\d+') =>
  groupsMatching(host, new RegExp(`^job_${job}$`), /^step_/, /^user$/);

export const hasConfinedJobs = async (host: Host) => (await stepGroups(host)).length > 0;

const killScript = readScript(new URL('./kill-group.sh', import.meta.url));
/** The agent's own unit cannot write to control groups. */
const kill = (host: Host, group: string) => runUnconfined(host, ['sh', '-c', killScript, 'sh', group]);

/** Kills all programs of a job on this node at once. Does nothing if jobs have no control groups. @throws ServiceError */
export async function killPrograms(host: Host, job: string): Promise<void> {
  for (const group of await stepGroups(host, job)) await kill(host, group);
}

/** Returns undefined if the step has just ended. A kernel without pressure stall information (accounting/psi) never reports a stall. */
async function sampleOf(host: Host, group: string, atMs: number): Promise<Sample | undefined> {
  const read = (name: string) =>
    textOrEmpty(host, `${group}/${name}`).catch(error => {
      if (['ENODEV', 'ENOTSUP'].includes(error.code)) return '';
      throw error;
    });
  const [, kills] = /^oom_kill (\d+)/m.exec(await read('memory.events')) ?? [];
  const [, percent = 0] = /^some avg10=([\d.]+)/m.exec(await read('memory.pressure')) ?? [];
  if (kills === undefined) return undefined;
  return { atMs, kills: Number(kills), isStalled: Number(percent) >= stalledPercent };
}

/** Ends each step that starts processes as fast as the kernel kills them. SLURM then reports it as out of memory. Needs no working slurmd. */
export function outOfMemoryGroup(): RoleGroup {
  /** The samples of each step at the last passes, oldest first. */
  let history = new Map<string, readonly Sample[]>();
  return {
    name: 'out-of-memory',
    isBackground: true,
    restMs: () => passMs,
    async pass(host, view) {
      const groups = confines(view) ? await stepGroups(host) : [];
      history = new Map([...history].filter(([group]) => groups.includes(group)));
      for (const group of groups) {
        const sample = await sampleOf(host, group, view.nowMs);
        if (sample === undefined) continue;
        const recent = (history.get(group) ?? []).filter(({ atMs }) => view.nowMs - atMs <= stormWindowMs);
        const samples = [...recent, sample];
        history.set(group, samples);
        if (!isStorm(samples)) continue;
        const message = `killing ${group}: it keeps starting processes for which it has no memory`;
        await host.run('logger', ['--tag=clusteros', message], { timeoutMs: commandTimeoutMs });
        await kill(host, group);
      }
      return [];
    },
  };
}
