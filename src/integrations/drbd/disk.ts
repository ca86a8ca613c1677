// A whole disk for a copy of the shared folders (`clusterctl home use-disk`). The log has its UUID, so /etc/fstab stays as it is.
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { describeMount, readMounts } from '../../host/mounts.ts';
import { runChecked, tryRun } from '../../host/run-checked.ts';
import { failureUnconfined, runUnconfined } from '../../host/systemd.ts';
import { copiesFolder } from '../../model/home.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';

const options = { timeoutMs: commandTimeoutMs };
const prefix = 'disk-';
const mountTimeoutS = 60;

/** The folder for the copies on the disk with this UUID; an empty one stands for the system disk. */
export const folderOn = (disk: string) => (disk === '' ? copiesFolder : `${copiesFolder}/${prefix}${disk}`);

/** The UUIDs of the disks that are mounted. */
export async function mountedDisks(host: Host): Promise<readonly string[]> {
  const mounts = await readMounts(host);
  const isMounted = (name: string) =>
    mounts.some(({ folder, type }) => type === 'ext4' && folder.endsWith(`/${name}`));
  const known = (await host.listFolder(copiesFolder)).filter(name => name.startsWith(prefix));
  return known.filter(isMounted).map(name => name.slice(prefix.length));
}

/** @throws ServiceError if the disk is missing */
export async function mountDisk(host: Host, disk: string): Promise<void> {
  await host.ensureFolder(copiesFolder, { mode: 0o700 });
  if (disk === '' || (await mountedDisks(host)).includes(disk)) return;
  await host.ensureFolder(folderOn(disk), { mode: 0o700 });
  const command = ['mount', '-t', 'ext4', '-o', 'noatime,nosuid,nodev', `UUID=${disk}`, folderOn(disk)];
  const failure = await failureUnconfined(host, command, mountTimeoutS);
  if (failure === undefined) return;
  const why = failure.split('\n')[0]?.replace(/.*: /, '') ?? '';
  throw new ServiceError(newProblem('disk-not-mounted', { why }));
}

/** @throws ServiceError */
export async function unmountDisk(host: Host, disk: string): Promise<void> {
  await runUnconfined(host, ['umount', '--lazy', folderOn(disk)]);
  await runUnconfined(host, ['rmdir', folderOn(disk)]);
}

/** Whether the copies on this disk would be on flash memory, other than a card or a stick. Undefined if that is unknown. */
export async function isSolidState(host: Host, disk: string): Promise<boolean | undefined> {
  const [source = ''] = await describeMount(host, folderOn(disk), ['SOURCE']);
  if (!source.startsWith('/dev/')) return undefined;
  const columns = ['--noheadings', '--nodeps', '--raw', '--output=ROTA,RM'];
  const flags = await tryRun(host, 'lsblk', [...columns, source], options);
  if (flags === undefined) return undefined;
  const isSdCard = source.startsWith('/dev/mmcblk');
  return flags.trim() === '0 0' && !isSdCard;
}

const device = z.object({
  path: z.string(),
  type: z.string(),
  size: z.number(),
  ro: z.boolean(),
  model: z.string().nullable(),
  mountpoint: z.string().nullable(),
  children: z.array(z.unknown()).default([]),
});

const refusal = (why: string) => new ServiceError(newProblem('bad-disk', { why }), { isPermanent: true });

/** Returns a description of the disk. @throws ServiceError unless the disk is empty, unused and large enough */
export async function checkDisk(host: Host, path: string, neededBytes: number): Promise<string> {
  if (!/^\/dev\/[\w/:.+-]+$/.test(path)) throw refusal(problemText('disk-path-invalid', { path }));
  const columns = '--output=PATH,TYPE,SIZE,RO,MODEL,MOUNTPOINT';
  const listed = await runChecked(host, 'lsblk', ['--json', '--bytes', '--tree', columns, path], {
    ...options,
    explain: () => refusal(problemText('not-a-disk', { path })),
  });
  const [disk] = z.object({ blockdevices: z.tuple([device]) }).parse(JSON.parse(listed)).blockdevices;
  if (disk.mountpoint !== null || disk.ro) throw refusal(`${path} is ${disk.ro ? 'read-only' : 'in use'}`);
  const probed = await runChecked(host, 'blkid', ['--probe', '--output=export', path], {
    ...options,
    // Exit code 2: no signature was found (blkid(8)).
    accepted: [0, 2],
    explain: ({ stderr }) => refusal(`cannot read ${path}: ${stderr}`),
  });
  const signature = /^(?:PT)?TYPE=(.*)$/m.exec(probed)?.[1];
  if (disk.children.length > 0 || signature !== undefined)
    throw refusal(problemText('disk-not-empty', { path, content: signature ?? 'it has partitions' }));
  const gib = (bytes: number) => `${Number((bytes / 2 ** 30).toPrecision(3))} GiB`;
  if (disk.size * 0.9 < neededBytes)
    throw refusal(
      `${path} has ${gib(disk.size)}, which is too small for the ${gib(neededBytes)} of the shared folders`,
    );
  return [disk.path, gib(disk.size), disk.model?.trim()].filter(Boolean).join(', ');
}

/** Gives an empty disk a file system with this UUID, unless it has that already. @throws ServiceError */
export async function formatDisk(host: Host, path: string, uuid: string, neededBytes: number): Promise<void> {
  const { stdout } = await host.run('blkid', ['--probe', '--output=export', '--', path], options);
  if (stdout.split('\n').includes(`UUID=${uuid}`)) return;
  await checkDisk(host, path, neededBytes);
  const layout = ['-m', '0', '-T', 'largefile4', '-E', 'nodiscard'];
  await runUnconfined(host, ['mkfs.ext4', '-q', ...layout, '-L', 'clusteros-home', '-U', uuid, path]);
}
