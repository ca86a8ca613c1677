// What `clusterctl backup set` and `clusterctl backup restore` share.

import type { Backup__Output } from '../../api/gen/clusteros/v1/Backup.ts';
import type { ConfigChange__Output } from '../../api/gen/clusteros/v1/ConfigChange.ts';
import { credentialFor } from '../credential.ts';
import { usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { withProgress } from '../progress.ts';
import type { ChangeFlags } from '../settings.ts';
import { applyChange } from '../settings.ts';
import type { Session, Verb } from '../verb.ts';

export interface RepositoryFlags extends ChangeFlags {
  readonly machine?: string;
  readonly at?: string;
  readonly passwordFile?: string;
  readonly envFile?: string;
  readonly sshKey?: string;
}

export const withRepositoryFlags = (verb: Verb) =>
  verb
    .option('--password-file <FILE>', 'file with the password of the repository')
    .option('--env-file <FILE>', 'lines of NAME=VALUE for restic, such as AWS_ACCESS_KEY_ID')
    .option('--ssh-key <FILE>', 'private key for an sftp repository')
    .option(
      '--machine <NAME>',
      'the storage machine that reaches the repository (default: any, or this one for a folder)',
    )
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false);

/** Whether the argument of `backup set` is not one of its two words. */
export const isRepository = (place: string) => !['auto', 'none', ''].includes(place);

/** Resolves with the exit code, and with the operation that makes the first backup; 0 if there is none. */
export async function setRepository(
  session: Session,
  flags: RepositoryFlags,
  place: string,
  forRestore: boolean,
) {
  const read = async (file: string | undefined) =>
    file === undefined ? undefined : (await readInput(file)).toString();
  const password = (await read(flags.passwordFile))?.trim();
  if (password === '') throw usageError(`${flags.passwordFile} is empty`);
  const given = {
    member: flags.machine,
    at: flags.at,
    password,
    environment: await read(flags.envFile),
    sshKey: await read(flags.sshKey),
  };
  const request = {
    repository: isRepository(place) ? place : '',
    automatic: place === 'auto',
    forRestore,
    ...Object.fromEntries(Object.entries(given).filter(([, each]) => each !== undefined)),
  };
  let operation = 0;
  const changeFlags = { ...flags, showsResults: true, continues: forRestore };
  const code = await applyChange(session, changeFlags, async options => {
    const reply = await session.client.setRepository({ ...request, ...options });
    ({ operation } = reply);
    return reply.change as ConfigChange__Output;
  });
  return { code, operation };
}

export const whileReading = <Reply>(session: Session, asked: Promise<Reply>) =>
  withProgress(session, asked, async () => 'reading the repository');

export async function backupsOf(session: Session): Promise<readonly Backup__Output[]> {
  const credential = await credentialFor(session, 'list');
  return (await whileReading(session, session.client.listBackups({ credential }))).backups;
}
