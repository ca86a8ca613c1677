// Keeps the home folders from filling a system disk, and shows who uses the space.

import { dirname } from 'node:path';
import type { Host } from '../../host/host.ts';
import type { HomeUsage } from '../../model/home.ts';
import {
  copyHas,
  homesFolder,
  projectsFolder,
  sharedFolder,
  storageMembers,
  storageReport,
} from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { hasOwnDisk } from './disk.ts';
import { files } from './names.ts';

/** What the system needs, plus what users can write in the five seconds between two of GlusterFS's checks. */
const reserveMib = 4096;
/** ext4 keeps this share of a disk for root, and GlusterFS counts it as free. */
const rootPercent = 5;
const freeInodeShareMin = 0.03;
/** How long du(1) may take. A request to a member ends after 150 s. */
const usageTimeoutMs = 140_000;

/** Returns the part of a report from which the reserve is computed. */
export async function observeSpace(
  host: Host,
): Promise<Required<Pick<ServiceReport, 'conditions' | 'status'>>> {
  const size = await host.sizeOf(files.copy);
  if (await hasOwnDisk(host)) return { conditions: ['own-disk'], status: {} };
  return {
    conditions: size && size.freeInodeShare < freeInodeShareMin ? ['few-inodes'] : [],
    status: size ? { sharedDiskMib: Math.round(size.bytes / 2 ** 20) } : {},
  };
}

/** Returns the percentage of each copy's disk that GlusterFS leaves free (`storage.reserve`). Pure. */
export function reservePercent(view: ClusterView): number {
  const members = storageMembers(view);
  // GlusterFS reserves no inodes, so refuse all new data until somebody has deleted files.
  if (members.some(each => copyHas(each, 'few-inodes'))) return 99;
  const percents = members.map(member => {
    const mib = storageReport(member)?.status?.sharedDiskMib;
    if (!mib) return copyHas(member, 'own-disk') ? 1 : 10;
    return Math.min(50, Math.max(10, rootPercent + Math.ceil((100 * reserveMib) / mib)));
  });
  return Math.max(1, ...percents);
}

/** Measures this member's copy, which is much faster than going through /cluster. @throws ServiceError */
export async function usageOn(host: Host, freeBytes: number): Promise<HomeUsage> {
  // .glusterfs has a second link to every file.
  const args = [
    '--null',
    '--block-size=1',
    '--max-depth=2',
    `--exclude=${files.copy}/.glusterfs`,
    files.copy,
  ];
  const { exitCode, stdout, stderr } = await host.run('du', args, { timeoutMs: usageTimeoutMs });
  const rows = stdout.split('\0').flatMap(row => {
    const [, bytes, path] = /^(\d+)\t(.*)$/s.exec(row) ?? [];
    return path === undefined ? [] : [{ name: path.slice(files.copy.length + 1), bytes: Number(bytes) }];
  });
  // du fails if a file is deleted meanwhile, but still prints the total.
  const total = rows.find(({ name }) => name === '');
  if (!total) {
    const why =
      exitCode < 0 ? `there are too many files: run "du -sh ${files.copy}/*" on that member` : stderr;
    throw new ServiceError('unexpected', false, `cannot measure the home folders: ${why}`);
  }
  const parents = [homesFolder, projectsFolder];
  const isShown = (path: string) =>
    !parents.includes(path) &&
    [sharedFolder, ...parents].includes(dirname(path)) &&
    !/\/\.(?!kubernetes$)/.test(path);
  const folders = rows
    .map(({ name, bytes }) => ({ name: `${sharedFolder}/${name}`, bytes }))
    .filter(({ name }) => isShown(name))
    .sort((a, b) => b.bytes - a.bytes);
  return { usedBytes: total.bytes, freeBytes, folders };
}
