// Keeps a block of our own lines at the end of a file that belongs to the machine. All other lines stay as they are.
import { keepFiles, textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';

const begin = '# BEGIN ClusterOS. Changes in this block will be lost.\n';
const end = '# END ClusterOS.\n';
const block = new RegExp(`${begin}.*?${end}`, 'gs');

/** Without lines, removes the block, and the file if it has nothing else. The file is readable by all. */
export async function keepBlock(host: Host, path: string, lines: readonly string[]): Promise<void> {
  const present = await textOrEmpty(host, path);
  const ours = lines.length > 0 ? `${begin}${lines.join('\n')}\n${end}` : '';
  if ((present.match(block)?.join('') ?? '') === ours) return;
  const theirs = present.replace(block, '').replace(/[^\n]$/, '$&\n');
  await keepFiles(host, { [path]: `${theirs}${ours}` || undefined });
}

/** The lines of the block; none if the file has no block. */
export async function blockIn(host: Host, path: string): Promise<readonly string[]> {
  const [present = ''] = (await textOrEmpty(host, path)).match(block) ?? [];
  return present.split('\n').slice(1, -2);
}
