// The words for each problem. Pure.

import type { Description, ProblemArguments, ProblemCode, ProblemOf } from '../../model/problems.ts';
import { ageText, listed } from '../../model/text.ts';

/** The members that have the same problem. `name` is the first of them. */
type MemberWords = Readonly<Record<'who' | 'name' | 'is', string>>;

const about = (check: string, state: string, text: string, fix = ''): Description => ({
  check,
  state,
  text,
  fix,
});

const startVoters = 'Start machines until a majority of the voters is online.';
const leaderFix = (hasQuorum: boolean) =>
  hasQuorum ? 'If this lasts, check the disks and the network of the voters.' : startVoters;
const absenceFix = (name: string, command: string) =>
  `If ${name} is off, switch it on. If it is on, run "${command}" there. If it is permanently lost, run "clusterctl member remove ${name}".`;
const silence = (who: string, seenMs: number) =>
  `${who} has not responded ${seenMs > 0 ? `for ${ageText(seenMs)}` : 'since this agent started'}`;

const newReleaseFix =
  'If the cluster comes from "make serve", run "git pull && make serve" there. Then run "clusterctl upgrade".';

export const votersText = ({ voters, votersAnswering, quorum }: ProblemArguments['quorum-lost']) =>
  `${votersAnswering} of ${voters} reachable, ${quorum} needed`;

const ofRole =
  (state: string) =>
  ({ service, detail, step }: ProblemArguments['role-failing'], { who }: MemberWords) =>
    about(
      service,
      state,
      `${who}: ${detail}${step && ` (step ${step})`}`,
      state === 'starting' ? '' : `Run "clusterctl service show ${service}".`,
    );

const catalogue: {
  readonly [Code in ProblemCode]: (args: ProblemArguments[Code], words: MemberWords) => Description;
} = {
  'no-leader': ({ why, hasQuorum }) => about('leader', 'none', why, leaderFix(hasQuorum)),
  'leader-unconfirmed': ({ why, hasQuorum }) => about('leader', 'unconfirmed', why, leaderFix(hasQuorum)),
  'no-members': () => about('members', 'none', 'no nodes have been admitted yet'),
  'member-dead': ({ seenMs }, { who, name }) =>
    about('members', 'dead', silence(who, seenMs), absenceFix(name, 'node-agent doctor')),
  'member-suspect': ({ seenMs }, { who }) =>
    about('members', 'suspect', silence(who, seenMs), 'Check the machine and its network.'),
  'member-left': (_args, { who, name }) =>
    about('members', 'left', `${who} was shut down`, absenceFix(name, 'systemctl start node-agent')),
  'member-degraded': (_args, { who, name }) =>
    about('members', 'degraded', `${who} has high message loss`, `Run "clusterctl member show ${name}".`),
  'member-drained'({ phase, reason, owner }, { who, name, is }) {
    const resume = `run "clusterctl member resume ${name}"`;
    const fixes = {
      operator: `After maintenance, ${resume}.`,
      health: `${name} resumes when its checks pass. To use it before then, ${resume}.`,
      slurm: `To use ${name} again now, ${resume}.`,
      // The other owners, such as a reboot or an upgrade, lift their reasons themselves.
      other: '',
    };
    return about('members', phase, `${who} ${is} ${phase}: ${reason}`, fixes[owner]);
  },
  'no-voters': () => about('voters', 'none', 'no voters yet'),
  'voters-missing': args =>
    about(
      'voters',
      'reduced',
      votersText(args),
      'Run "clusterctl cluster voters", and start the missing voters.',
    ),
  'quorum-lost': args => about('voters', 'lost', votersText(args), startVoters),
  'disk-full': (_args, { who }) =>
    about(
      'disks',
      'full',
      `the disk of ${who} is full`,
      'Free some space on the disk that contains /var/lib/clusteros.',
    ),
  'disk-slow': (_args, { who }) =>
    about(
      'disks',
      'slow',
      `the disk of ${who} is slow`,
      'Run "iostat -x 1" there to see whether the disk is busy, and "dmesg" to see whether it is failing.',
    ),
  'other-cluster': (_args, { who }) =>
    about(
      'cluster',
      'conflict',
      `another cluster has the same key: ${who}`,
      'Stop the agents in one of the two clusters, move their data folders aside, and start the agents again.',
    ),
  'operation-failed': ({ progress }) =>
    about('operations', 'failed', progress, 'Run "clusterctl operations" to see what failed and why.'),
  'operation-running': ({ progress }) => about('operations', 'running', progress),
  'decisions-due': ({ count }) => about('operations', 'starting', `${count} about to start`),
  'upgrade-unfinished': ({ state, summary, fix }) => about('upgrade', state, summary, fix),
  'support-ended': ({ name, version, day, members }) =>
    about(
      'support',
      'ended',
      `${name} ${version} on ${members} is past its end of support (${day})`,
      newReleaseFix,
    ),
  'source-newer': ({ name, version, ours, members }) =>
    about(
      'sources',
      'outdated',
      `Debian has ${name} ${version}, which is newer than the source of ${ours} on ${members}`,
      newReleaseFix,
    ),
  'no-reports': (_args, { who }) => about('reports', 'starting', `waiting for the first reports of ${who}`),
  'role-failing': ofRole('failing'),
  'role-starting': ofRole('starting'),
  'role-warning': ofRole('warning'),
};

/** @param members all that have this problem */
export function describe<Code extends ProblemCode>(
  { code, args, member }: ProblemOf<Code>,
  members: readonly string[] = [member],
): Description {
  return catalogue[code](args, { who: listed(members), name: member, is: members.length > 1 ? 'are' : 'is' });
}
