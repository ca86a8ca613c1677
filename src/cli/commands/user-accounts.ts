// `clusterctl user find` and `copy-files`: the accounts that people had on the members before the cluster.
import { randomUUID } from 'node:crypto';
import type { MemberAccount__Output } from '../../api/gen/clusteros/v1/MemberAccount.ts';
import { CliError, exitCode } from '../exit.ts';
import { moveTimeoutMsDefault } from '../limits.ts';
import { formats, type Noun, printList } from '../output.ts';
import { untilDone } from '../progress.ts';
import { agrees, hint, note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const accountNoun: Noun<MemberAccount__Output> = {
  columns: [
    { title: 'MEMBER', widthMin: 8, cell: ({ member }) => member },
    { title: 'NAME', cell: ({ name }) => name },
    { title: 'UID', cell: ({ uid }) => String(uid) },
    { title: 'FORMER HOME', cell: ({ formerHome }) => formerHome },
  ],
};

export function addAccounts(user: Verb): void {
  user
    .verb(
      'find',
      'Show the account with a name or UID on each member. Exits with code 6 if one UID is several people.',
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
      'Copy the home that a user had on a member into the shared one. Deletes nothing.',
      ['table'],
      moveTimeoutMsDefault,
    )
    .argument('<USER>', 'name of the user')
    .argument('<NAME>', 'name or ID of the member')
    .run((session, _flags, name: string, member: string) => copyFiles(session, name, member));
}

async function copyFiles(session: Session, name: string, member: string): Promise<void> {
  const id = randomUUID();
  await untilDone(session, Number.POSITIVE_INFINITY, async () => {
    const { state, text } = await session.client.copyUserFiles({ name, member, id });
    if (state === 'running') return `copying: ${text}`;
    if (state !== 'done') throw new CliError(exitCode.failed, text);
    return undefined;
  });
  note(session.shell, `Copied the files of ${name} from ${member}. The originals are unchanged.`);
}

/** Offers to copy each former home of a user who has just been added. */
export async function offerCopies(session: Session, name: string): Promise<void> {
  const { shell, client } = session;
  for (const { member, formerHome } of (await client.findAccounts({ user: name })).accounts) {
    if (formerHome === '') continue;
    if (await agrees(shell, `Copy ${formerHome} on ${member} into the shared home of ${name}?`))
      await copyFiles(session, name, member);
    else
      hint(
        shell,
        `to copy ${formerHome} into the shared home, run "clusterctl user copy-files ${name} ${member}"`,
      );
  }
}
