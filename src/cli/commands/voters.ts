// `clusterctl cluster voters`, `member promote` and `member demote`: show the voters, and override the leader's choice of voters.

import type { Voting__Output } from '../../api/gen/clusteros/v1/Voting.ts';
import type { VotingNode__Output } from '../../api/gen/clusteros/v1/VotingNode.ts';
import type { VoterOverride } from '../../model/state/cluster-state.ts';
import { formats, isTable, type Noun, printList } from '../output.ts';
import { hint, note } from '../shell.ts';
import { type Session, type Verb, wordFrom } from '../verb.ts';

const votingNoun: Noun<VotingNode__Output> = {
  columns: [
    { title: 'NAME', widthMin: 6, cell: ({ name }) => name },
    { title: 'ROLE', cell: ({ role }) => role },
    { title: 'OVERRIDE', cell: ({ override }) => override },
    { title: 'REASON', widthMin: 20, cell: ({ why }) => why },
    { title: 'ID', wide: true, cell: ({ id }) => id },
  ],
};

export function addVoters(program: Verb): void {
  program
    .verb('voters', 'Show which machines vote and why, or set the number of voters.', formats)
    .option('--count <N>', 'set the number of voters: 1, 3 or 5')
    .run(async (session, { count }) => {
      const { client } = session;
      if (count === undefined) return await printVoters(session, await client.getVoting());
      const wanted = Number(wordFrom('--count', count, ['1', '3', '5']));
      await printVoters(session, await client.changeVoting({ count: wanted }));
    });
}

export function addVoterOverrides(member: Verb): void {
  for (const [name, override, about] of [
    ['promote', 'always', 'Make a machine a permanent voter.'],
    ['demote', 'never', 'Prevent a machine from voting.'],
  ] as const)
    member
      .verb(name, `${about} Use --auto to let the leader choose again.`, formats)
      .argument('<NAME>', 'name or ID of the machine')
      .option('--auto', 'let the leader choose whether the machine votes', false)
      .run(async (session, { auto }, member: string) => {
        const change = { member, override: (auto ? 'none' : override) as VoterOverride };
        await printVoters(session, await session.client.changeVoting(change));
      });
}

async function printVoters(session: Session, { wanted, nodes }: Voting__Output): Promise<void> {
  await printList(session, votingNoun, nodes);
  const voting = nodes.filter(({ role }) => role === 'leader' || role === 'voter').length;
  if (!isTable(session)) return;
  const when = nodes.length < wanted ? `the cluster has ${wanted} machines` : 'enough machines are ready';
  const next = voting < wanted ? `add the remaining voters once ${when}` : 'demote the extra voters';
  if (voting !== wanted)
    note(session.shell, `Voters: ${voting} (target: ${wanted}). The leader will ${next}.`);
  const demoted = nodes.find(({ override }) => override === 'never');
  if (demoted && voting === nodes.length && voting <= wanted)
    hint(
      session.shell,
      `${demoted.name} keeps voting, because no other machine can replace it. Add a machine${voting > 1 ? ', or reduce the number of voters with "clusterctl cluster voters --count"' : ''}`,
    );
  if (wanted === 1 && nodes.length >= 3)
    note(session.shell, 'warning: with one voter, the cluster has no leader whenever that voter is down');
}
