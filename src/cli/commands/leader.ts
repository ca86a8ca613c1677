// `clusterctl cluster leader`: shows the leader, and whether a majority of the voters still supports it. `leader transfer` changes the leader.

import type { Leader__Output } from '../../api/gen/clusteros/v1/Leader.ts';
import { spanText } from '../../model/text.ts';
import { addressColumn } from '../member-text.ts';
import { formats, isTable, type Noun, printList } from '../output.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const leaderNoun: Noun<Leader__Output> = {
  columns: [
    { title: 'NAME', widthMin: 6, cell: ({ name }) => name },
    addressColumn,
    { title: 'TERM', cell: ({ term }) => String(term) },
    { title: 'SINCE', cell: ({ sinceMs }) => `${spanText(sinceMs)} ago` },
    { title: 'CONFIRMED', cell: ({ confirmed }) => (confirmed ? 'yes' : 'no') },
    { title: 'ID', wide: true, cell: ({ id }) => id },
  ],
};

export function addLeader(program: Verb): void {
  program
    .verb('leader', 'Show the leader. Exits with code 6 if there is no leader.', formats)
    .run(async session => printLeader(session, await session.client.getLeader()))
    .verb('transfer', 'Transfer leadership to another voter.', formats)
    .argument('[NAME]', 'name or ID of the new leader (default: the voter with the newest log)')
    .run(async (session, _flags, member: string = '') =>
      printLeader(session, await session.client.transferLeader({ member })),
    );
}

async function printLeader(session: Session, reply: Leader__Output): Promise<void> {
  await printList(session, leaderNoun, [reply], reply);
  if (isTable(session) && !reply.confirmed)
    note(session.shell, `A majority of the voters did not confirm that ${reply.name} is still the leader.`);
}
