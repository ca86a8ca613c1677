// Shows what a file or a backup would bring back, and collects the names that confirm it. The agent refuses the change without them.
import type { Reinstatement__Output } from '../api/gen/clusteros/v1/Reinstatement.ts';
import { usageError } from './exit.ts';
import { quoted } from './quoted.ts';
import { confirm, note, plain, type Shell } from './shell.ts';

export const reinstateOption = [
  '--reinstate <NAME>',
  'bring back this removed user, login or network, or its removed keys and rights, which --yes does not; can be repeated',
  (name: string, earlier: readonly string[] = []) => [...earlier, name],
] as const;

export interface ReinstateFlags {
  /** The names that the command line has already confirmed. */
  readonly reinstate?: readonly string[];
  readonly yes?: boolean;
}

/** Continues "This will". */
export const reinstatementText = ({ name, rights }: Reinstatement__Output) =>
  plain(`reinstate what was removed from ${name}: ${rights.join(', ')}`);

/** Asks for each name. Resolves with all that are confirmed. @throws CliError */
export async function confirmReinstatements(
  shell: Shell,
  unconfirmed: readonly Reinstatement__Output[],
  { reinstate = [], yes }: ReinstateFlags,
): Promise<string[]> {
  const names = [...reinstate, ...unconfirmed.map(({ name }) => name)];
  if (unconfirmed.length > 0 && (yes || !shell.ask)) {
    for (const each of unconfirmed) note(shell, `This would ${reinstatementText(each)}.`);
    throw usageError(
      'what was removed returns only if you name it; nothing was changed',
      `to confirm, add ${names.map(name => `--reinstate ${quoted(name)}`).join(' ')}`,
    );
  }
  for (const each of unconfirmed)
    await confirm(shell, `This will ${reinstatementText(each)}.`, plain(each.name), false);
  return names;
}
