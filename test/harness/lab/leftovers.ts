// Removes labs. Normally, the process that started a lab also removes it. If that process was killed, the lab's janitor removes the lab. If
// the janitor was killed too, the next `Lab.start` removes the lab. Several removals can run at the same time, so every step must succeed
// even if its work is already done.
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { removeControlGroups } from './control-groups.ts';
import { labsFolder, releaseMountPoints } from './mount-points.ts';
import { deleteNamespace, namespaceNames } from './network.ts';
import {
  identityOf,
  isRunning,
  type ProcessIdentity,
  processesInNetworks,
  sendSignal,
  untilGone,
} from './processes.ts';

/** Content of the file lab.json in a lab's folder. */
export interface LabRecord {
  readonly owner: ProcessIdentity;
  /** If true, neither the janitor nor later labs remove this lab. */
  readonly isKept: boolean;
}

const labName = /^clab-(\d+)-\d+$/;
const namespaceName = /^(clab-(\d+)-\d+)-[a-z]+$/;

export function folderOf(lab: string): string {
  return `${labsFolder}/${lab}`;
}

/** Creates the lab's folder. @throws Error if the path already exists, even if it is a symbolic link */
export function createFolder(lab: string, record: LabRecord): void {
  mkdirSync(folderOf(lab), { mode: 0o700 });
  writeRecord(lab, record);
}

/** Replaces the record atomically. */
export function writeRecord(lab: string, record: LabRecord): void {
  const file = `${folderOf(lab)}/lab.json`;
  writeFileSync(`${file}.new`, JSON.stringify(record));
  renameSync(`${file}.new`, file);
}

/** Returns the record of a lab; undefined if it is missing or incomplete. */
export function readRecord(lab: string): LabRecord | undefined {
  try {
    return JSON.parse(readFileSync(`${folderOf(lab)}/lab.json`, 'utf8')) as LabRecord;
  } catch {
    return undefined;
  }
}

/** Returns the names of all labs on this computer that have a folder. */
export function labNames(): string[] {
  return readdirSync(labsFolder).filter(name => labName.test(name));
}

/** Kills all processes of the lab, and removes its network namespaces, its folder, and the mount points that it created. */
export async function removeLab(lab: string): Promise<void> {
  const isOfLab = (name: string) => namespaceName.exec(name)?.[1] === lab;
  const names = (await namespaceNames()).filter(isOfLab);
  const inodes = new Set(names.flatMap(inodeOf));
  for (;;) {
    const processes = processesInNetworks(inodes);
    if (processes.length === 0) break;
    for (const each of processes) sendSignal(each, 'SIGKILL');
    await untilGone(processes);
  }
  for (const name of names)
    await deleteNamespace(name).catch(async (error: unknown) => {
      if ((await namespaceNames()).includes(name)) throw error;
    });
  await removeControlGroups(names);
  if (!labNames().includes(lab)) return;
  await releaseMountPoints(folderOf(lab));
  // Retry, because a SLURM daemon that is stopping can still write a file.
  rmSync(folderOf(lab), { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
}

/** Removes all labs whose process has ended, except kept labs. @returns the names of the removed labs */
export async function sweepLabs(): Promise<string[]> {
  const ofNamespaces = (await namespaceNames()).flatMap(name => namespaceName.exec(name)?.[1] ?? []);
  const orphans = [...new Set([...labNames(), ...ofNamespaces])].filter(isOrphan);
  for (const lab of orphans) await removeLab(lab);
  return orphans;
}

function isOrphan(lab: string): boolean {
  const record = readRecord(lab);
  if (record !== undefined) return !record.isKept && !isRunning(record.owner);
  return identityOf(Number(labName.exec(lab)?.[1])) === undefined;
}

function inodeOf(namespace: string): number[] {
  try {
    return [statSync(`/run/netns/${namespace}`).ino];
  } catch {
    return [];
  }
}
