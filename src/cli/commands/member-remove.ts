// `clusterctl member remove`: removes a member from the cluster permanently.
import { type AdminClient, AdminError } from '../../api/admin-client.ts';
import { CliError, exitCode } from '../exit.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { detailFormats, print } from '../output.ts';
import { untilDone } from '../progress.ts';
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
      'Remove a member permanently. It cannot rejoin with the same ID.',
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('<NAME>', 'name or ID of the member')
    .option('--force', 'remove the member even if it is online', false)
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .option(
      '--rotate',
      'rotate the cluster key, munge key and k3s server token. By default, only the cluster key and munge key are rotated, and only if the member is dead or has left',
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
  const { members } = await client.members();
  const { name, state, role, id, services } = memberNamed(members, wanted);
  // Replace the keys by default if the machine is offline, because it may have been stolen.
  const isOff = ['dead', 'left'].includes(state);
  const rotates = rotate ?? isOff;
  const what = [
    `This will permanently remove ${name} (ID: ${id}, state: ${state}).`,
    ['voter', 'leader'].includes(role) &&
      'This member is a voter. If no other member can replace it, the cluster will continue with fewer voters.',
    services.length > 0 &&
      `${name} has these roles: ${services.map(each => `${each.service} ${each.role}`).join(', ')}.`,
    rotates &&
      `The other members will get new keys because ${name} holds the current ones. USB sticks with the old cluster key will stop working. To keep the keys, use --no-rotate.`,
  ]
    .filter(Boolean)
    .join(' ');
  if (dryRun) {
    shell.stdout.write(`${what}\n`);
    if (!isOff && !force) note(shell, `${name} is still ${state}. To remove it anyway, add --force.`);
    return note(shell, 'Nothing was changed.');
  }
  await confirm(shell, what, name, yes);
  const obstacle = await untilDone(session, session.timeoutMs, () =>
    client.removeMember({ member: id, force }).then(
      () => undefined,
      error => {
        if (error instanceof AdminError && error.code === 'not-yet') return `waiting: ${error.detail}`;
        throw error;
      },
    ),
  );
  if (obstacle !== undefined)
    throw new CliError(exitCode.timedOut, `${name} was not removed; still ${obstacle}`, 'increase --timeout');
  const replaced = rotates ? await replaceKeys(client, name, rotate === true) : [];
  const lines = [`Removed ${name} (${id}).`, ...replaced.map(key => `Replaced ${key}.`)];
  await print(session, { id, name, replaced }, lines.map(line => `${line}\n`).join(''));
  if (rotates) hint(shell, newKeyHint);
  const runsK3s = members.some(each => each.services.some(({ service }) => service === 'k3s'));
  const commands = [
    !rotates && '"clusterctl key rotate", then "clusterctl service rotate-key slurm"',
    rotate !== true && runsK3s && '"clusterctl service rotate-key k3s"',
  ].filter(Boolean);
  if (commands.length > 0)
    hint(
      shell,
      `${name} still has ${rotates ? 'the k3s server token' : "the cluster's keys"}. If you do not trust this machine, run ${commands.join(', then ')}`,
    );
}

/**
 * Replaces the cluster key before the other keys. Otherwise, the removed machine could join again with the old cluster key and read the
 * new keys.
 * @returns the names of the replaced keys
 * @param withK3s also replace the k3s server token, which restarts the k3s servers one at a time
 */
async function replaceKeys(client: AdminClient, name: string, withK3s: boolean): Promise<readonly string[]> {
  const isMissing = (error: unknown) => error instanceof AdminError && error.reason === 'not-found';
  try {
    const replaced = [(await client.rotateClusterKey()).key];
    for (const service of withK3s ? ['slurm', 'k3s'] : ['slurm'])
      try {
        replaced.push((await client.rotateKey({ service, noWait: service === 'k3s' })).key);
      } catch (error) {
        // Skip the service if it does not have a key yet.
        if (!isMissing(error)) throw error;
      }
    return replaced;
  } catch (error) {
    throw new CliError(
      exitCode.failed,
      `${name} was removed, but it still holds valid keys because key rotation failed (${(error as AdminError).detail})`,
      'run "clusterctl key rotate", then "clusterctl service rotate-key slurm"',
    );
  }
}
