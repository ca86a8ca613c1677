// Keeps a block of our own lines at the end of a file that belongs to the machine. All other lines stay as they are.
import { keepFiles, textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';

/** The text of a block between two comments that name it. Pure. */
export class Block {
  readonly #begin: string;
  readonly #end: string;
  readonly #pattern: RegExp;

  constructor(name: string) {
    this.#begin = `# BEGIN ${name}. Changes in this block will be lost.\n`;
    this.#end = `# END ${name}.\n`;
    this.#pattern = new RegExp(`${this.#begin}.*?${this.#end}`, 'gs');
  }

  /** Empty if there are no lines. */
  textOf(lines: readonly string[]): string {
    return lines.length > 0 ? `${this.#begin}${lines.join('\n')}\n${this.#end}` : '';
  }

  /** Each copy of the block in `text`, with its two comments. */
  copiesIn(text: string): readonly string[] {
    return text.match(this.#pattern) ?? [];
  }

  removedFrom(text: string): string {
    return text.replace(this.#pattern, '');
  }
}

const block = new Block('ClusterOS');

/** Without lines, removes the block, and the file if it has nothing else. The file is readable by all. */
export async function keepBlock(host: Host, path: string, lines: readonly string[]): Promise<void> {
  const present = await textOrEmpty(host, path);
  const ours = block.textOf(lines);
  if (block.copiesIn(present).join('') === ours) return;
  const theirs = block.removedFrom(present).replace(/[^\n]$/, '$&\n');
  await keepFiles(host, { [path]: `${theirs}${ours}` || undefined });
}

/** The lines of the block; none if the file has no block. */
export async function blockIn(host: Host, path: string): Promise<readonly string[]> {
  const [present = ''] = block.copiesIn(await textOrEmpty(host, path));
  return present.split('\n').slice(1, -2);
}
