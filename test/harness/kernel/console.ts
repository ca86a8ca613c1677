// Finds the failures of a guest's kernel in the output of its console.
import { existsSync, readFileSync } from 'node:fs';

/** The kernel of a lab host has failed. Waiting or trying again does not help. */
export class KernelError extends Error {}

export const consoleIn = (folder: string) => `${folder}/console.log`;

/** The last two come from kernel-init.sh. */
const failure =
  /^.*(\bBUG:|kernel BUG at|Kernel panic|Kernel exited with code [1-9]|Kernel has not answered)/m;
/** Enough for the registers and the call trace. */
const linesShown = 50;
const lastWordsShown = 12;

/** Returns the first failure in any boot of the host in `folder`; undefined if there was none, or if the host has no kernel of its own. */
export function kernelErrorIn(folder: string, host: string): KernelError | undefined {
  const text = existsSync(consoleIn(folder)) ? readFileSync(consoleIn(folder), 'utf8') : '';
  const at = text.search(failure);
  if (at < 0) return undefined;
  const [first = '', ...rest] = text.slice(at).split(/\r?\n/, linesShown);
  // A kernel that hangs prints no trace, so only its last words tell where.
  const context = first.includes('has not answered')
    ? ['Before that, it printed:', ...text.slice(0, at).trimEnd().split(/\r?\n/).slice(-lastWordsShown)]
    : rest;
  return new KernelError(`the kernel of ${host} has failed: ${[first, ...context].join('\n')}`);
}
