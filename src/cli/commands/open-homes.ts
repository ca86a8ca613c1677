// The part of `clusterctl init` and `join` that offers to close the machine's own homes to the users of the cluster.

import { realHost } from '../../host/host.ts';
import { messageOf } from '../../model/service-error.ts';
import { allListed } from '../../model/text.ts';
import { closeHomes, openHomes } from '../../setup/open-homes.ts';
import { quoted } from '../quoted.ts';
import { hint, note, type Shell } from '../shell.ts';

interface Flags {
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly keepHomesOpen: boolean;
}

const question = `Close them to other accounts? Their owners and groups keep their access, but a web server may lose it. [Y/n] `;

/** Without a terminal and without --yes, nobody has agreed to a change of the homes, so it only says how to make it. */
export async function offerToCloseHomes(
  shell: Shell,
  configDir: string,
  { dryRun, yes, keepHomesOpen }: Flags,
  host = realHost(),
): Promise<void> {
  const homes = await openHomes(host).catch(error => {
    note(
      shell,
      `warning: cannot tell whether the users of the cluster can read the homes here: ${messageOf(error)}`,
    );
    return [];
  });
  if (homes.length === 0) return;
  const named = homes.map(({ path, mode }) => `${path} (mode ${mode.toString(8)})`);
  note(shell, `warning: every user of the cluster will be able to read files in ${allListed(named)}`);
  if (dryRun && !keepHomesOpen)
    return note(shell, yes ? 'This will close them.' : 'The setup will offer to close them.');
  const isAgreed =
    !keepHomesOpen && (yes || /^(y(es)?)?$/i.test((await shell.ask?.(question))?.trim() ?? 'no'));
  if (!isAgreed)
    return hint(shell, `to close them, run: chmod o= ${homes.map(({ path }) => quoted(path)).join(' ')}`);
  const problems = await closeHomes(host, configDir, homes);
  for (const each of problems) note(shell, `warning: ${each}`);
  if (problems.length === 0) note(shell, 'Closed them. "clusterctl leave" opens them again.');
}
