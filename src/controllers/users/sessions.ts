// Ends what a removed or expired user still runs on this machine, outside her jobs. Only for accounts that ClusterOS has created.
import { basename } from 'node:path';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked } from '../../host/run-checked.ts';
import { systemctl } from '../../host/systemd.ts';
import { covers, type IdRange } from '../../model/subordinate-ids.ts';
import { processEndMs } from './limits.ts';

export interface Person {
  readonly uid: number;
  /** The IDs of her containers. */
  readonly range?: IdRange | undefined;
}

export interface Process {
  readonly pid: number;
  readonly uid: number;
  readonly slice: string;
  /** The system's unit. Only root can name one. */
  readonly unit: string;
  /** Whether it has another PID namespace than the machine. */
  readonly isContained: boolean;
}

/** How long her programs have to save their work. */
const graceMs = 2000;
/** A program may start another one between the listing and the signal. */
const killRoundsMax = 5;
/** Enough for a million processes. */
const listBytesMax = 128 * 2 ** 20;

const sliceOf = (uid: number) => `user-${uid}.slice`;

/** Lists the processes that have not exited. @throws ServiceError */
export async function processesOn(host: Host): Promise<readonly Process[]> {
  const text = await runChecked(
    host,
    'ps',
    ['-eww', '--no-headers', '-o', 'stat,pid,ruid,slice:128,unit:256,pidns'],
    {
      timeoutMs: commandTimeoutMs,
      outputMax: listBytesMax,
    },
  );
  const lines = [...text.matchAll(/^[^Z\s]\S* +(\d+) +(\d+) +(\S+) +(\S+)(?: +(\d+))?/gm)];
  const [, , , , , ownNamespace] = lines.find(([, pid]) => Number(pid) === process.pid) ?? [];
  return lines.map(([, pid, uid, slice = '', unit = '', namespace]) => ({
    pid: Number(pid),
    uid: Number(uid),
    slice,
    unit,
    isContained: namespace !== undefined && namespace !== ownNamespace,
  }));
}

/** The units that start programs for people. */
const loginUnits = /^(session-.*\.scope|(cron|atd|sshd?|(serial-)?getty|tailscaled)(@.*)?\.service)$/;

/** Jobs and our tasks have a scope or a unit of ours. In a container, a UID such as 1000 means somebody else. */
const isPlainService = ({ unit, isContained }: Process) =>
  unit.endsWith('.service') && !unit.startsWith('clusteros-') && !isContained;

/** Her slice also has what she has started with sudo. The rest comes from cron, at, or a login without pam_systemd. */
export const isOwnedBy = ({ uid, range }: Person, process: Process): boolean =>
  process.slice === sliceOf(uid) ||
  ((process.uid === uid || (range !== undefined && covers(range, process.uid))) &&
    (loginUnits.test(process.unit) || isPlainService(process)));

/** Ends her logins, her user services, and all that they, cron or at have started. @throws Error if some of it still runs */
export async function endSessions(host: Host, person: Person): Promise<void> {
  const remaining = async () => (await processesOn(host)).filter(each => isOwnedBy(person, each));
  const slice = sliceOf(person.uid);
  let left = await remaining();
  if (left.length === 0) return;
  const hasSlice = left.some(each => each.slice === slice);
  if (hasSlice) await systemctl(host, 'stop', '--no-block', slice);
  for (const { pid } of left.filter(each => each.slice !== slice)) await host.signal(pid, 'SIGTERM');
  await host.pause(graceMs);
  left = await remaining();
  for (let round = 0; round < killRoundsMax && left.length > 0; round++) {
    for (const { pid } of left) await host.signal(pid, 'SIGKILL');
    await host.pause(processEndMs);
    left = await remaining();
  }
  if (left.length > 0) throw new Error(`process ${left[0]?.pid} does not end`);
  // systemctl fails if her service manager has stopped cleanly, or has never run.
  if (hasSlice)
    await host.run('systemctl', ['reset-failed', `user@${person.uid}.service`], {
      timeoutMs: commandTimeoutMs,
    });
}

const spools = ['/var/spool/cron/crontabs', '/var/spool/cron/atjobs'];
const keptFolder = '/var/backups/clusteros-schedules';

/** userdel leaves her lingering, her crontab and her at jobs. They would start again for the next account with her name or her UID. */
export async function stopSchedules(host: Host, name: string, uid: number): Promise<void> {
  await host.removeFile(`/var/lib/systemd/linger/${name}`);
  for (const spool of spools) {
    if ((await host.listFolder(spool)).length === 0) continue;
    const found = await runChecked(host, 'find', [
      spool,
      '-maxdepth',
      '1',
      '-type',
      'f',
      '-uid',
      String(uid),
      '-print0',
    ]);
    for (const path of found.split('\0').slice(0, -1)) {
      await host.ensureFolder(keptFolder, { mode: 0o700 });
      await runChecked(host, 'mv', [
        '--no-target-directory',
        // She may have been removed before, and that copy is the only one.
        '--backup=numbered',
        '--',
        path,
        `${keptFolder}/${uid}-${basename(path)}`,
      ]);
    }
  }
}
