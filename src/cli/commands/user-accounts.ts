// `clusterctl user find` and `copy-files`: the accounts that people had on the members before the cluster.

import { randomUUID } from 'node:crypto';
import type { MemberAccount__Output } from '../../api/gen/clusteros/v1/MemberAccount.ts';
import { CliError, exitCode } from '../exit.ts';
import { planLines } from '../file-plan.ts';
import { homeTimeoutMsDefault, moveTimeoutMsDefault } from '../limits.ts';
import { formats, type Noun, printList } from '../output.ts';
import { untilDone, withProgress } from '../progress.ts';
import { agrees, hint, note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const accountNoun: Noun<MemberAccount__Output> = {
  columns: [
    { title: 'MACHINE', widthMin: 8, cell: ({ member }) => member },
    { title: 'NAME', cell: ({ name }) => name },
    { title: 'UID', cell: ({ uid }) => String(uid) },
    { title: 'FORMER HOME', cell: ({ formerHome }) => formerHome },
  ],
};

export function addAccounts(user: Verb): void {
  user
    .verb(
      'find',
      'Show the account with a name or UID on each machine. Exits with code 6 if one UID is several people.',
      formats,
      moveTimeoutMsDefault,
    )
    .argument('<USER>', 'name or UID')
    .run(async (session, _flags, wanted: string) => {
      const { accounts, clash } = await session.client.findAccounts({ user: wanted });
      if (clash !== '') note(session.shell, clash);
      await printList(session, accountNoun, accounts);
      return clash === '' ? exitCode.done : exitCode.unhealthy;
    });
  user
    .verb(
      'copy-files',
      'Copy the home that a user had on one machine into the shared home. No file is replaced: a second home goes into a separate folder.',
      ['table'],
      homeTimeoutMsDefault,
    )
    .argument('<USER>', 'name of the user')
    .argument('<NAME>', 'name or ID of the machine')
    .option('--dry-run', 'show the plan, without copying anything', false)
    .run(async (session, { dryRun }, name: string, member: string) => {
      const lines = await planOf(session, name, member);
      if (dryRun) session.shell.stdout.write(`${lines.join('\n')}\n`);
      for (const line of dryRun ? ['Nothing was changed.'] : lines) note(session.shell, line);
      return dryRun ? exitCode.done : await copyFiles(session, name, member);
    });
}

async function planOf(session: Session, name: string, member: string): Promise<readonly string[]> {
  const asked = session.client.copyUserFiles({ name, member, dryRun: true });
  return planLines((await withProgress(session, asked, async () => 'counting the files')).plan);
}

/** Resolves with exit code 6 if some entries could not be copied. */
async function copyFiles(session: Session, name: string, member: string): Promise<number> {
  const request = { name, member, id: randomUUID() };
  let result = await session.client.copyUserFiles(request);
  await untilDone(session, Number.POSITIVE_INFINITY, async () => {
    result = await session.client.copyUserFiles(request);
    return result.state === 'running' ? `copying: ${result.text}` : undefined;
  });
  const { state, text, isFirst, folder, skipped, cause } = result;
  if (state !== 'done') throw new CliError(exitCode.failed, text);
  const lines = [
    `Copied the files of ${name} from ${member}${isFirst ? '' : ` to ${folder}`}. The originals are unchanged.`,
    isFirst && folder !== '' && `The entries whose names were taken are in ${folder}.`,
    skipped > 0 && `Left out ${skipped} that could not be copied (${cause}).`,
  ];
  for (const line of lines) if (line) note(session.shell, line);
  return skipped > 0 ? exitCode.unhealthy : exitCode.done;
}

/** Offers to copy each former home of a user who has just been added. */
export async function offerCopies(session: Session, name: string): Promise<void> {
  const { shell, client } = session;
  for (const { member, formerHome } of (await client.findAccounts({ user: name })).accounts) {
    if (formerHome === '') continue;
    if (shell.ask) for (const line of await planOf(session, name, member)) note(shell, line);
    if (await agrees(shell, `Copy ${formerHome} on ${member} into the shared home of ${name}?`))
      await copyFiles(session, name, member);
    else
      hint(
        shell,
        `to copy ${formerHome} into the shared home, run "clusterctl user copy-files ${name} ${member}"`,
      );
  }
}
