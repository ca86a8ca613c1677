// `clusterctl key` and `clusterctl service rotate-key`: create and replace keys. `key create` never prints the key.
// That command also never overwrites a file, because accidentally replacing an existing key would split the cluster.
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import type { KeyRotation__Output } from '../../api/gen/clusteros/v1/KeyRotation.ts';
import { exitCode, usageError } from '../exit.ts';
import { writeNewFile } from '../files.ts';
import { clusterKeyBytes, moveTimeoutMsDefault } from '../limits.ts';
import { detailFormats, isTable, print } from '../output.ts';
import { confirm, hint, note, type Shell } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { addTailnetKey } from './tailnet-key.ts';

const keyExamples = `Examples:
  clusterctl key create --out cluster.key   # for a new cluster
  clusterctl key rotate                     # replace the cluster key; running jobs continue
`;

const defaultPath = '/etc/clusteros/cluster.key';

export const newKeyHint =
  'new machines can no longer join with the old cluster key. Update your USB sticks (see "Replace the cluster key" in cluster.md), and create a new backup';

export function addKey(program: Verb): void {
  const key = program
    .command('key')
    .description('Create or replace the cluster key, and create Tailscale auth keys.')
    .addHelpText('before', keyExamples);
  key
    .command('create')
    .description('Create a cluster key in a new file. Works without a running agent.')
    .requiredOption('--out <FILE>', 'file to create; existing files are never overwritten')
    .action(({ out }) => createKey(program.shell, out));
  key
    .verb(
      'rotate',
      'Replace the cluster key on all machines. Offline machines get the new key when they reconnect.',
      detailFormats,
      moveTimeoutMsDefault,
    )
    .option('--dry-run', 'show which machines would get a new key, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run((session, flags: RotateFlags) => rotateKey(session, flags));
  addTailnetKey(key);
}

/** Generates a key, saves it in a new file at `out`, and prints instructions for copying it to the nodes. */
async function createKey(shell: Shell, out: string): Promise<void> {
  if (out === '' || out === '-')
    throw usageError(
      'clusterctl does not print the key',
      `write the key to a file, for example with "--out ${defaultPath}"`,
    );
  const path = resolve(out);
  await writeNewFile(path, `${randomBytes(clusterKeyBytes).toString('base64')}\n`, {
    code: exitCode.failed,
    hint: 'to add machines to this cluster, copy the existing key file to each new machine. To create a key for a new cluster, choose another file name',
  });
  shell.stdout.write(`${path}\n`);
  note(
    shell,
    'Created a new cluster key. Anyone who has this key can join the cluster and read its secrets.',
  );
  const copy = `ssh root@MACHINE 'umask 077; cat > ${defaultPath}' < ${path}`;
  hint(shell, `copy the key to every machine over an encrypted connection: ${copy}`);
  hint(shell, 'never put the key in command arguments, chat messages, issue trackers or repositories');
}

export interface RotateFlags {
  readonly yes: boolean;
  readonly dryRun: boolean;
}

/**
 * Rotates the key and prints each member's status. Returns exit code 6 if a reachable member is not using the new key yet.
 * @param service the service whose key to rotate, or undefined to rotate the cluster key
 */
export async function rotateKey(
  session: Session,
  { yes, dryRun }: RotateFlags,
  service?: string,
): Promise<number> {
  const { client, shell } = session;
  const rotate = (dryRun: boolean) =>
    service === undefined
      ? client.rotateClusterKey({ dryRun })
      : client.rotateServiceKey({ service, dryRun });
  const before = await rotate(true);
  if (dryRun) {
    const would = 'would get a new key';
    await printKey(session, before, [
      would,
      would,
      'is unreachable, and would get the new key when it reconnects',
    ]);
    note(shell, 'Nothing was changed.');
    return exitCode.done;
  }
  const members = before.using.length + before.awaited.length;
  const what = `This will replace ${before.key} on ${members === 1 ? 'one machine' : `${members} machines`}. Jobs will keep running, but commands may briefly fail.`;
  await confirm(shell, what, 'rotate', yes);
  const after = await rotate(false);
  await printKey(session, after, [
    'is using the new key',
    'is not using the new key yet',
    'is unreachable, and will get the new key when it reconnects',
  ]);
  if (service === undefined) hint(shell, newKeyHint);
  if (after.awaited.length === 0) return exitCode.done;
  const command = service === undefined ? 'members' : `service show ${service}`;
  if (isTable(session))
    hint(shell, `run "clusterctl ${command}" to see the state of ${after.awaited.join(', ')}`);
  return exitCode.unhealthy;
}

async function printKey(
  session: Session,
  reply: KeyRotation__Output,
  words: readonly [using: string, awaited: string, away: string],
): Promise<void> {
  const lines = [reply.using, reply.awaited, reply.away].flatMap((names, at) =>
    names.map(name => `${name} ${words[at]}\n`),
  );
  await print(session, reply, lines.join(''));
}
