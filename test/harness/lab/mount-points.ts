// Manages the folders that are private to each host. Each folder needs a mount point on this computer. All labs share the mount points, so
// a lock protects them, and only the last lab removes them.
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { runOutside } from './network.ts';

/**
 * Folder that contains all labs, and also serves as the lock. It does not depend on TMPDIR, so that the cleanup also finds labs that were
 * started with a different environment.
 */
export const labsFolder = '/tmp';

/** Folders that are private to each host and survive a power cut. /run and /dev/shm are private, too, but are empty after each boot. */
export const privateFolders = [
  '/var/log',
  '/etc/clusteros',
  '/var/lib/clusteros',
  '/etc/rancher',
  '/var/lib/rancher',
] as const;

const createScript = `
list=$1; shift
for folder; do
  [ -d "$folder" ] || { mkdir -p "$folder" && echo "$folder" >> "$list"; }
done`;

// This script runs while holding the lock. If another lab starts at the same time, either its folder already exists, or it creates the
// mount points again later.
const releaseScript = `
own=$1; root=$2
[ -s "$own/created" ] || exit 0
for other in "$root"/clab-*/; do
  [ "$other" = "$own/" ] && continue
  [ -d "$other" ] && cat "$own/created" >> "$other/created" && rm -f "$own/created" && exit 0
done
while read -r folder; do rmdir "$folder" 2>/dev/null; done < "$own/created"
rm -f "$own/created"`;

/** Creates missing mount points and records them in the lab's folder. */
export async function ensureMountPoints(labFolder: string): Promise<void> {
  const args = ['bash', '-c', createScript, 'bash', `${labFolder}/created`, ...privateFolders];
  await runOutside('flock', [labsFolder, ...args]);
}

/** Removes the recorded mount points. If there is another lab, passes the record to it instead. */
export async function releaseMountPoints(labFolder: string): Promise<void> {
  await runOutside('flock', [labsFolder, 'bash', '-c', releaseScript, 'bash', labFolder, labsFolder]);
}

/** Creates a host's disk by copying this computer's folders with their owners and modes, but without files. */
export function layOutDisk(disk: string): void {
  for (const folder of privateFolders) copyFolders(folder, `${disk}${folder}`);
}

function copyFolders(from: string, to: string): void {
  const { mode, uid, gid } = statSync(from);
  mkdirSync(to, { recursive: true });
  chownSync(to, uid, gid);
  chmodSync(to, mode & 0o7777);
  for (const entry of readdirSync(from, { withFileTypes: true }))
    if (entry.isDirectory()) copyFolders(`${from}/${entry.name}`, `${to}/${entry.name}`);
}
