// Checks that the cluster's daemons have room and can write, and says who has filled a disk.
import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { commandTimeoutMs, firstUserId } from '../../../host/limits.ts';
import { mountedVolume } from '../../../host/scratch.ts';
import { spaceAt } from '../../../host/space.ts';
import { Task } from '../../../host/tasks.ts';
import { folders } from '../../../integrations/slurm/names.ts';
import { sharedFolder } from '../../../model/home.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { scratchFolder } from '../../../model/scratch.ts';
import { messageOf } from '../../../model/service-error.ts';
import { countText, sizeText } from '../../../model/text.ts';
import type { Clocks } from '../../../model/time.ts';
import type { HealthCheck } from '../check.ts';

/** The daemons need this much room, or 2 % of a small disk. */
const roomBytesMin = 200 * 2 ** 20;
/** Users are told at this much room, or at 5 % of a small disk. That is more than the agent frees when the disk is full. */
const warningBytes = 2 ** 30;
const freeInodeShareMin = 0.02;
/** Where users can write, apart from memory and the replicated storage. */
const userFolders = ['/tmp', '/var/tmp', '/var/crash', '/home', sharedFolder, scratchFolder];
/** Counting reads every inode, so its result is reused this long. */
const countLifeMs = 600_000;

async function isFull(host: Host, folder: string): Promise<boolean> {
  const size = await host.sizeOf(folder);
  const room = await host.roomIn(folder, 'daemons');
  return size !== undefined && room !== undefined && room < Math.min(roomBytesMin, size.bytes / 50);
}

export const disksCheck: HealthCheck = {
  name: 'disks',
  effect: 'drain',
  async run(host): Promise<Problem | undefined> {
    for (const folder of [folders.spool, '/var/log'])
      if (await isFull(host, folder)) return newProblem('system-disk-full', { folder });
    if (!(await host.sizeOf(folders.spool))) return undefined;
    try {
      await host.writeFile(`${folders.spool}/.health`, 'ok\n', { mode: 0o600 });
      return undefined;
    } catch (error) {
      const [why = ''] = messageOf(error).split(',');
      return newProblem('spool-unwritable', { folder: folders.spool, why });
    }
  },
};

/** Without room in /run, systemd starts no unit. */
export const runCheck: HealthCheck = {
  name: 'run',
  effect: 'drain',
  async run(host): Promise<Problem | undefined> {
    if (!(await isFull(host, '/run'))) return undefined;
    const by = (await host.sizeOf('/run'))?.freeInodeShare === 0 ? ['--inodes'] : [];
    const args = ['--null', '--one-file-system', '--all', '--max-depth=1', ...by, '/run'];
    const rows = (await host.run('du', args, { timeoutMs: commandTimeoutMs })).stdout
      .split('\0')
      .slice(0, -2);
    const largest = rows.sort((a, b) => Number.parseInt(b, 10) - Number.parseInt(a, 10))[0];
    return newProblem('run-full', { content: largest?.replace(/^\d+\t/, '') ?? 'deleted files' });
  },
};

/** A job that touches a dead mount cannot even be cancelled. If it is dead on all members, jobs run without it. */
export const mountCheck = (folder: string): HealthCheck => ({
  name: folder.slice(1),
  effect: 'drain',
  run: (host): Promise<Problem | undefined> => spaceAt(host, folder).then(() => undefined),
});

/** Only warns, because the daemons have room of their own, and nobody would clean up on a drained member. */
export function spaceCheck(): HealthCheck {
  /** For each disk that is full: the count that is running, and the result of the last one. */
  const counts = new Map<string, { readonly id: string; readonly atMs: number; text: string }>();

  async function problemOf(
    host: Host,
    disk: string,
    { nowMs, wallMs }: Clocks,
  ): Promise<Problem | undefined> {
    // `mountCheck` reports a folder that does not respond.
    const space = await spaceAt(host, disk).catch(() => undefined);
    const lacksInodes = space !== undefined && space.freeInodeShare < freeInodeShareMin;
    if (!space || (!lacksInodes && space.roomBytes >= Math.min(warningBytes, space.bytes / 20))) {
      counts.delete(disk);
      return undefined;
    }
    const last = counts.get(disk);
    const count =
      last && nowMs - last.atMs < countLifeMs
        ? last
        : { id: String(wallMs), atMs: nowMs, text: last?.text ?? '' };
    counts.set(disk, count);
    const { result } = await new Task(host, 'measure', `measure${disk.replaceAll('/', '-')}`).ensure(
      count.id,
      async () => ({ disk, folders: userFolders, firstUid: firstUserId }),
      { runtimeMaxS: countLifeMs / 1000 },
    );
    const top = result?.[lacksInodes ? 'files' : 'bytes'];
    if (top) {
      const user = (await entriesOf(host, 'passwd', [String(top.uid)]))[0]?.[0] ?? `UID ${top.uid}`;
      count.text = `, and ${user} has ${lacksInodes ? countText(top.files, 'file') : sizeText(top.bytes)} in ${top.folder}`;
    }
    return newProblem('space-low', {
      disk: disk === systemFolder ? 'the system disk' : disk,
      user: count.text,
    });
  }

  const systemFolder = '/var/tmp';
  return {
    name: 'space',
    effect: 'warn',
    async run(host, view): Promise<Problem | undefined> {
      // The logins controller reports on the volume.
      for (const disk of [systemFolder, '/tmp', ...((await mountedVolume(host)) ? [] : [scratchFolder])]) {
        const problem = await problemOf(host, disk, view);
        if (problem !== undefined) return problem;
      }
      return undefined;
    },
  };
}
