// `clusterctl member remove`: starts the permanent removal of a member, and follows it.

import { problemText } from '../../model/problems/catalogue.ts';
import { leavesSingleVoter } from '../../model/voters.ts';
import { followOperation } from '../follow.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { detailFormats, print } from '../output.ts';
import { confirm, hint, note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { newKeyHint } from './key.ts';
import { memberNamed } from './members.ts';

const examples = `Examples:
  clusterctl member remove atlas --dry-run
  clusterctl member remove atlas --yes
`;

interface Flags {
  readonly force: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly rotate?: boolean;
}

export function addRemove(member: Verb): void {
  member
    .verb(
      'remove',
      'Remove a machine permanently. It cannot rejoin with the same ID.',
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .option('--force', 'remove the machine even if it is online', false)
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .option(
      '--rotate',
      'rotate the cluster key, munge key and k3s server token. By default, only the cluster key and munge key are rotated, and only if the machine is dead or has left',
    )
    .option('--no-rotate', 'do not replace any keys')
    .addHelpText('before', examples)
    .run(remove);
}

async function remove(
  session: Session,
  { force, dryRun, yes, rotate }: Flags,
  wanted: string,
): Promise<void> {
  const { client, shell } = session;
  const { members, voters } = await client.listMembers();
  const { name, state, role, id, services, dataFolders } = memberNamed(members, wanted);
  // Replace the keys by default if the machine is offline, because it may have been stolen.
  const isOff = ['dead', 'left'].includes(state);
  const rotates = rotate ?? isOff;
  const others = members.filter(each => each.admitted && each.id !== id && each.tags.kind !== 'laptop');
  const what = [
    `This will permanently remove ${name} (ID: ${id}, state: ${state}).`,
    leavesSingleVoter(voters, others.length) && `It will ${problemText('single-voter')}.`,
    ['voter', 'leader'].includes(role) &&
      'This machine is a voter. If no other machine can replace it, the cluster will continue with fewer voters.',
    services.length > 0 &&
      `${name} has these roles: ${services.map(each => `${each.service} ${each.role}`).join(', ')}.`,
    dataFolders.length > 0 &&
      `Programs that use ${dataFolders.join(' or ')} will wait until ${name} joins again, or until you run "clusterctl home data remove".`,
    isOff &&
      services.some(({ service }) => service === 'backup') &&
      'Backups that are on its disks stay there, and nobody can restore from them any more.',
    rotates &&
      `The other machines will get new keys because ${name} holds the current ones. USB sticks with the old cluster key will stop working. To keep the keys, use --no-rotate.`,
  ]
    .filter(Boolean)
    .join(' ');
  if (dryRun) {
    shell.stdout.write(`${what}\n`);
    if (!isOff && !force) note(shell, `${name} is still ${state}. To remove it anyway, add --force.`);
    return note(shell, 'Nothing was changed.');
  }
  await confirm(shell, what, name, yes);
  const own = await client.getStatus();
  const { operation, keys } = await client.removeMember({
    member: id,
    force,
    rotate: rotate === undefined ? '' : rotate ? 'all' : 'none',
  });
  const goesOn = 'The removal continues without this command';
  // This agent stops as soon as it learns of its removal.
  if (own.id === id)
    return await print(
      session,
      { id, name, operation },
      `${goesOn}: run "clusterctl operations" on another machine.\n`,
    );
  note(shell, `${goesOn}.`);
  await followOperation(session, operation);
  const isRotated = keys.length > 0;
  await print(
    session,
    { id, name, operation },
    `Removed ${name} (${id}).\n${keys.map(each => `Replaced the ${each} key.\n`).join('')}`,
  );
  if (keys.includes('k3s'))
    hint(
      shell,
      'the k3s servers switch to the new key one at a time: run "clusterctl service show k3s" to see the progress',
    );
  if (isRotated) hint(shell, newKeyHint);
  const runsK3s = members.some(each => each.services.some(({ service }) => service === 'k3s'));
  const commands = [
    !isRotated && '"clusterctl key rotate", then "clusterctl service rotate-key slurm"',
    !keys.includes('k3s') && runsK3s && '"clusterctl service rotate-key k3s"',
  ].filter(Boolean);
  if (commands.length > 0)
    hint(
      shell,
      `${name} still has ${isRotated ? 'the k3s server token' : "the cluster's keys"}. If you do not trust this machine, run ${commands.join(', then ')}`,
    );
}
