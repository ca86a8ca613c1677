// Gives this member's copy of the home folders a disk of its own (`clusterctl home use-disk`).
import { z } from 'zod';
import { logEnd, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { isBusy, runUnconfined, startTask } from '../../host/systemd.ts';
import { ServiceError } from '../../model/service-error.ts';
import { files } from './names.ts';

const unit = 'clusteros-home-disk.service';
const work = '/run/clusteros/home-disk';
/** Exists while GlusterFS must stay stopped. */
const copyingFile = `${work}/copying`;
/** Exists while the script waits for the agent to create `copyingFile`. */
const askingFile = `${work}/asking`;
const logFile = '/run/clusteros/home-disk.log';
const options = { timeoutMs: commandTimeoutMs };

const hasEntryFor = (table: string) =>
  table.split('\n').some(line => !/^\s*#/.test(line) && line.trim().split(/\s+/)[1] === files.private);

/** Whether a separate file system is mounted for the copy. */
export const hasOwnDisk = async (host: Host) => hasEntryFor(await textOrEmpty(host, '/proc/self/mounts'));

export const isMovingCopy = async (host: Host) => (await host.readFile(copyingFile)) !== undefined;

export const wantsToStopCopy = async (host: Host) => (await host.readFile(askingFile)) !== undefined;

export const allowStop = (host: Host) => host.rename(askingFile, copyingFile);

/** Whether the copy has a disk of its own that is not mounted. A new copy must not be started on the system disk then. */
export async function isDiskMissing(host: Host): Promise<boolean> {
  return hasEntryFor(await textOrEmpty(host, '/etc/fstab')) && !(await hasOwnDisk(host));
}

/** @throws ServiceError if the disk is missing. Because of the option nofail, mount itself succeeds then */
export async function mountDisk(host: Host): Promise<void> {
  await runUnconfined(host, ['mount', files.private]);
  if (await hasOwnDisk(host)) return;
  const detail = `"mount ${files.private}" failed, because its disk is missing: connect the disk, or remove its line from /etc/fstab`;
  throw new ServiceError('copy-offline', false, detail, true);
}

/** A disk has its final label before it has the only version of anything. */
const labels = { unfinished: 'clusteros-new', finished: 'clusteros-home' };

const script = withVariables(readScript(new URL('./move-disk.sh', import.meta.url)), {
  place: files.private,
  copy_folder: files.copy,
  work,
  copying_file: copyingFile,
  asking_file: askingFile,
  unfinished_label: labels.unfinished,
  finished_label: labels.finished,
});

const device = z.object({
  path: z.string(),
  type: z.string(),
  size: z.number(),
  ro: z.boolean(),
  model: z.string().nullable(),
  mountpoint: z.string().nullable(),
  children: z.array(z.unknown()).default([]),
});

/** The UUID depends on the member, so that a disk from an interrupted attempt is recognised. */
const uuidOf = (memberId: string) => memberId.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');

const refusal = (detail: string) => new ServiceError('bad-disk', true, detail);

/** Returns a description of the disk. @throws ServiceError unless the disk is empty, unused and large enough */
export async function checkDisk(
  host: Host,
  memberId: string,
  path: string,
  neededBytes: number,
): Promise<string> {
  if (!/^\/dev\/[\w/:.+-]+$/.test(path)) throw refusal(`invalid disk "${path}": use a path such as /dev/sdb`);
  if ((await hasOwnDisk(host)) || (await isDiskMissing(host)))
    throw refusal(`${files.private} already has a disk of its own`);
  const columns = '--output=PATH,TYPE,SIZE,RO,MODEL,MOUNTPOINT';
  const listed = await host.run('lsblk', ['--json', '--bytes', '--tree', columns, path], options);
  if (listed.exitCode !== 0)
    throw refusal(`${path} is not a disk: run "lsblk" on that member to list the disks`);
  const [disk] = z.object({ blockdevices: z.tuple([device]) }).parse(JSON.parse(listed.stdout)).blockdevices;
  if (disk.mountpoint !== null || disk.ro) throw refusal(`${path} is ${disk.ro ? 'read-only' : 'in use'}`);
  // Exit code 2: no signature was found (blkid(8)).
  const probed = await host.run('blkid', ['--probe', '--output=export', path], options);
  const signature = /^(?:PT)?TYPE=(.*)$/m.exec(probed.stdout)?.[1];
  const has = (line: string) => probed.stdout.split('\n').includes(line);
  const isOurs = has(`UUID=${uuidOf(memberId)}`);
  if (isOurs && has(`LABEL=${labels.finished}`))
    throw refusal(
      `${path} has this member's copy: to use it again, add "UUID=${uuidOf(memberId)} ${files.private} ext4 nofail,nosuid,nodev 0 2" to /etc/fstab, and reboot`,
    );
  const isUnfinished = isOurs && has(`LABEL=${labels.unfinished}`);
  if (![0, 2].includes(probed.exitCode)) throw refusal(`cannot read ${path}: ${probed.stderr}`);
  if (disk.children.length > 0 || (signature !== undefined && !isUnfinished))
    throw refusal(
      `${path} is not empty (${signature ?? 'it has partitions'}): if you no longer need its data, erase it with "wipefs --all ${path}"`,
    );
  const gib = (bytes: number) => `${Number((bytes / 2 ** 30).toPrecision(3))} GiB`;
  if (disk.size * 0.9 < neededBytes)
    throw refusal(
      `${path} has ${gib(disk.size)}, which is too small for the ${gib(neededBytes)} of the home folders`,
    );
  return [disk.path, gib(disk.size), disk.model?.trim()].filter(Boolean).join(', ');
}

/** Starts the move in a unit of its own, because the agent cannot mount, and may restart meanwhile. @throws ServiceError */
export async function startMove(host: Host, memberId: string, path: string, force: boolean): Promise<void> {
  const properties = [
    // With "truncate:", the commands of ExecStopPost would empty the log again.
    `StandardOutput=append:${logFile}`,
    'StandardError=inherit',
    `ExecStopPost=-umount --quiet ${work}/new`,
    `ExecStopPost=rm -f ${copyingFile} ${askingFile}`,
  ];
  if (await isBusy(host, unit)) throw refusal('the copy is already moving');
  await host.removeFile(logFile);
  await host.writeFile(`${work}.sh`, script, { mode: 0o600, isVolatile: true });
  const command = ['sh', `${work}.sh`, path, uuidOf(memberId), force ? 'force' : 'wait'];
  await startTask(host, command, { unit, type: 'exec', properties });
}

export async function moveStatus(
  host: Host,
): Promise<{ state: 'running' | 'done' | 'failed'; text: string }> {
  const isRunning = await isBusy(host, unit);
  const text = (await logEnd(host, logFile)).trim().split('\n').at(-1) ?? '';
  if (!isRunning)
    return { state: text === 'done' ? 'done' : 'failed', text: text || 'the machine has restarted' };
  const [size, freeBytes = 0] = [await host.sizeOf(`${work}/new`), await host.roomIn(`${work}/new`)];
  const usedGib = ((size?.bytes ?? 0) - freeBytes) / 2 ** 30;
  return {
    state: 'running',
    text: text.startsWith('copying') ? `${text}: ${usedGib.toFixed(1)} GiB so far` : text,
  };
}
