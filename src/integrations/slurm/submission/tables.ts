// Writes the files in which job_submit.lua looks up what it cannot ask slurmctld for.
import { confMark, keepFiles } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { type Mount, readMounts, userOf } from '../../../host/mounts.ts';
import { dataFolder, sharedFolder } from '../../../model/folders.ts';
import { isPath, storageInUse } from '../../../model/home.ts';
import type { ClusterView } from '../../../model/view.ts';
import { countIn, type SlurmNode } from '../commands.ts';
import { files } from '../names.ts';

/**
 * A line for each node: its name, its site, `up` or `down`, its cores, the cores kept for each card, memory and scratch space in MiB, GPUs,
 * shards, and three lists: cards, partitions and features. `-` stands for nothing. Pure.
 */
export function nodeTableText(nodes: readonly SlurmNode[]): string {
  const lines = nodes.map(node => {
    const { name, gres, features, partitions } = node;
    const site = features.find(each => /^site\d+$/.test(each)) ?? '-';
    const state = node.words.includes('down') ? 'down' : 'up';
    const sizes = [node.cores - node.reservedCores, node.coresPerCard, node.memoryMib, node.scratchMib];
    const counts = [countIn(gres, 'gpu'), countIn(gres, 'shard')];
    const cards = gres
      .replace(/\(.*?\)/g, '')
      .split(',')
      .filter(each => each !== '' && !each.startsWith('withheld'));
    const lists = [cards.join() || '-', `,${partitions},`, `,${features},`];
    return `${[name, site, state, ...sizes, ...counts, ...lists].join(' ')}\n`;
  });
  return `${confMark}\n${lines.join('')}`;
}

export const keepNodeTable = (host: Host, nodes: readonly SlurmNode[]) =>
  keepFiles(host, { [files.nodeTable]: nodeTableText(nodes) });

const networkType = /^(nfs4?|cifs|smb3|lustre|ceph|beegfs|gpfs|wekafs|virtiofs|9p|autofs|fuse\..*)$/;

/** Besides the cluster's folders, a lab that has mounted a file server on this machine has usually done so on all. Pure. */
export function sharedFoldersText(storage: string, mounts: readonly Mount[]): string {
  const ofLab = mounts.filter(each => networkType.test(each.type) && userOf(each) === undefined);
  const own = storage === 'none' ? [] : [sharedFolder, ...(isPath(storage) ? [storage] : [])];
  const all = [dataFolder, ...own, ...ofLab.map(({ folder }) => folder)];
  const lines = [...new Set(all)].filter(folder => !folder.includes('\n')).sort();
  return `${confMark}\n${lines.join('\n')}\n`;
}

export async function keepSharedFolders(host: Host, view: ClusterView): Promise<void> {
  const text = sharedFoldersText(storageInUse(view), await readMounts(host));
  await keepFiles(host, { [files.sharedFolders]: text });
}
