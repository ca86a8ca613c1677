// Keeps a job on several nodes within one site. SLURM's topology plugins work with dynamic nodes only since 25.05, so job_submit.lua adds a
// constraint such as [site1|site2], which means that all nodes must have the same one of these features (sbatch(1), "Matching OR").
import { confMark, keepFiles } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { SlurmNode } from '../commands.ts';
import { files } from '../names.ts';

const siteOf = ({ features }: SlurmNode) => features.find(each => /^site\d+$/.test(each));

/**
 * A line for each node: its site, name, cores, memory and scratch space in MiB, GPUs, partitions, and features with the types of its GPUs.
 * Undefined if there is only one site. Pure.
 */
export function sitesText(nodes: readonly SlurmNode[]): string | undefined {
  const placed = nodes.filter(siteOf);
  if (new Set(placed.map(siteOf)).size < 2) return undefined;
  const lines = placed.map(node => {
    const cards = [...node.gres.matchAll(/(?:^|,)gpu:(?:([^:,(]+):)?(\d+)/g)];
    const gpus = cards.reduce((sum, [, , count]) => sum + Number(count), 0);
    const words = [...node.features, ...cards.map(([, type = '']) => `gpu:${type}`)];
    // A machine that has been off for long must not make a job wait for its site.
    const cores = node.words.includes('down') ? 0 : node.cores - node.reservedCores;
    const numbers = [cores, node.memoryMib, node.scratchMib, gpus].join(' ');
    return `${siteOf(node)} ${node.name} ${numbers} ,${node.partitions}, ,${words},\n`;
  });
  return `${confMark}\n${lines.join('')}`;
}

export const keepSites = (host: Host, nodes: readonly SlurmNode[]) =>
  keepFiles(host, { [files.sites]: sitesText(nodes) });
