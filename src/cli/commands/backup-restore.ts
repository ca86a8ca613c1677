// `clusterctl backup restore`: brings back a file, a user's home folder, the settings, or a whole cluster.

import type { Backup__Output } from '../../api/gen/clusteros/v1/Backup.ts';
import { shownPath } from '../../host/raw-paths.ts';
import { homesFolder, sharedFolder } from '../../model/folders.ts';
import { ageText, countText, sizeText } from '../../model/text.ts';
import { credentialFor } from '../credential.ts';
import { exactPath } from '../exact-path.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { planLines } from '../file-plan.ts';
import { readInput } from '../files.ts';
import { followOperation } from '../follow.ts';
import { installTimeoutMs } from '../limits.ts';
import { detailFormats, print } from '../output.ts';
import { withProgress } from '../progress.ts';
import {
  confirmReinstatements,
  type ReinstateFlags,
  reinstatementText,
  reinstateOption,
} from '../reinstate.ts';
import { confirm, note, plain, type Shell } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import type { RepositoryFlags } from './backup-repository.ts';
import { backupsOf, setRepository, whileReading, withRepositoryFlags } from './backup-repository.ts';

const examples = `Examples:
  clusterctl backup restore thesis.tex               # a file that you have deleted
  clusterctl backup restore thesis.tex --overwrite   # a file that you have spoilt
  clusterctl backup restore thesis.tex --backup 4f2a91c0 --to old   # an earlier version, as old/thesis.tex
  clusterctl backup restore --user ada
  clusterctl backup restore --file cluster.json      # the settings, from "clusterctl backup export"
  clusterctl backup restore --all --from /mnt/usb/backup --password-file password   # in a new cluster
`;

interface Flags extends RepositoryFlags, ReinstateFlags {
  readonly user?: string;
  readonly all: boolean;
  readonly kubernetes: boolean;
  readonly file?: string;
  readonly from?: string;
  readonly to?: string;
  readonly backup?: string;
  readonly overwrite: boolean;
  readonly yes: boolean;
}

export function addRestore(backup: Verb): void {
  const verb = backup
    .verb(
      'restore',
      'Restore missing files, or the settings. Users can restore their own files.',
      detailFormats,
      installTimeoutMs,
    )
    .addHelpText('before', examples)
    .argument('[PATH]', 'a file or folder in /cluster')
    .option('--user <USER>', "restore this user's home folder")
    .option(
      '--all',
      'restore all shared folders; in a new cluster, also the users, the settings and Kubernetes',
      false,
    )
    .option('--kubernetes', 'create the Kubernetes objects that are missing', false)
    .option(
      '--file <FILE>',
      'restore the settings, secrets and voters from "clusterctl backup export"; - for standard input',
    )
    .option(
      '--backup <ID>',
      'from "clusterctl backup list" (default: the newest complete one that has the path)',
    )
    .option('--to <FOLDER>', 'restore into this folder, and leave the original alone')
    .option('--overwrite', 'also replace files that exist', false)
    .option(...reinstateOption)
    .option('--from <REPOSITORY>', 'first make this the repository of the cluster');
  withRepositoryFlags(verb).run(restore);
}

async function restore(session: Session, flags: Flags, given: string | undefined): Promise<void> {
  const { user, all, kubernetes, file, from, overwrite, dryRun, yes } = flags;
  if ([given, user, all, kubernetes, file].filter(Boolean).length !== 1)
    throw usageError(
      'say what to restore',
      'give one of PATH, --user USER, --all, --kubernetes and --file FILE',
    );
  if (file) return await importState(session, flags, file);
  if (from !== undefined) {
    if (!flags.passwordFile) throw usageError('--from needs --password-file');
    await setRepository(session, flags, from, true);
    if (dryRun) return;
  }
  if (kubernetes) return await restoreKubernetes(session, flags);
  if (all && !session.isLocalUser) {
    const backups = (await backupsOf(session)).filter(({ id, isPartial }) =>
      flags.backup ? id === flags.backup : !isPartial,
    );
    // The new cluster may already have backed up its empty home folders.
    const [backup] = backups;
    if ((from || !backup?.isOwn) && backups.some(({ cluster }) => cluster !== backup?.cluster))
      throw usageError(
        'the repository has backups of several clusters',
        'add --backup with an ID from "clusterctl backup list"',
      );
    if (backup && !backup.isOwn) return await restoreCluster(session, flags, backup);
  }
  const path = given ? exactPath(given) : user ? await homeOf(session, user) : sharedFolder;
  // The files come from the very backup that the question names.
  const backup = overwrite && !dryRun && !yes ? await confirmOverwrite(session, flags, path) : flags.backup;
  await restoreFiles(session, { ...flags, ...(backup && { backup }) }, path);
}

/** Runs a restore or its dry run to the end. */
async function resultOf(session: Session, { backup = '', to, overwrite, dryRun }: Flags, path: string) {
  const { client, shell } = session;
  const request = { path, to: to === undefined ? '' : exactPath(to), backup, overwrite, dryRun };
  const { operation } = await client.restoreFiles({
    ...request,
    credential: await credentialFor(session, request),
  });
  const status = async () => client.getRestoreStatus({ credential: await credentialFor(session, 'status') });
  await followOperation(session, operation, { live: () => status().then(progressIn) });
  const { state: _state, text: _text, ...result } = await status();
  const { files, bytes, roomBytes } = result;
  const target = shownPath(request.to || path);
  const places = [{ member: '', path: target, effect: 'restore', files, bytes, isComplete: true } as const];
  return {
    result,
    target,
    source: sourceText(shell, result.backup, result.atMs),
    plan: planLines({ places, target, roomBytes }),
  };
}

const sourceText = ({ nowMs }: Shell, id: string, atMs: number) =>
  `backup ${id}, made ${ageText(nowMs() - atMs)} ago (${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC)`;

/** Resolves with the ID of the backup. @throws CliError */
async function confirmOverwrite(session: Session, flags: Flags, path: string): Promise<string> {
  const { result, target, source, plan } = await resultOf(session, { ...flags, dryRun: true }, path);
  const lines = [
    ...plan,
    ...(result.isResumed ? [resumedText] : []),
    plain(`This will replace the files in ${target} with those of ${source}.`),
  ];
  await confirm(session.shell, lines.join('\n'), 'restore', false);
  return result.backup;
}

const resumedText = 'An interrupted restore had chosen this backup. To use another one, add --backup.';

async function homeOf({ client }: Session, user: string): Promise<string> {
  return (await client.listUsers()).users.find(({ name }) => name === user)?.home ?? `${homesFolder}/${user}`;
}

async function restoreFiles(session: Session, flags: Flags, path: string): Promise<void> {
  const { shell } = session;
  const { backup = '', dryRun } = flags;
  const { result, target, source, plan } = await resultOf(session, flags, path);
  const { files, bytes, kept, denied, blocked, caches, fileBytesMax } = result;
  const what =
    files === 0
      ? 'nothing'
      : `${files} ${files === 1 ? 'file or folder' : 'files and folders'} (${sizeText(bytes)})`;
  const text = `${dryRun ? 'Would restore' : 'Restored'} ${what} in ${target} from ${source}.`;
  await print(session, { path, ...result }, `${plain(text)}\n`);
  if (dryRun) for (const line of plan) note(shell, line);
  if (result.isResumed) note(shell, resumedText);
  if (kept > 0)
    note(shell, `Kept ${countText(kept, 'existing file')}. To replace existing files, add --overwrite.`);
  for (const folder of blocked)
    note(
      shell,
      `The folder ${plain(folder)} was not restored, because something else has its name. To get it, add --to FOLDER.`,
    );
  if (denied > 0)
    note(shell, `Left out ${denied} that you may not read or put back. An administrator can restore them.`);
  for (const folder of caches)
    note(shell, `The backup does not have ${folder}, because a CACHEDIR.TAG marks it as a cache.`);
  if (fileBytesMax > 0)
    note(shell, `The backup had no room for files larger than ${sizeText(fileBytesMax)}.`);
  if (files > 0) return;
  if (backup === '')
    note(
      shell,
      'If a file was deleted before this backup, restore it by its own name, or choose an older backup with --backup.',
    );
  if (!dryRun) throw new CliError(exitCode.failed, 'nothing was restored');
}

const progressIn = ({ state, text }: { readonly state: string; readonly text: string }) =>
  state === 'running' ? text : '';

async function restoreCluster(
  session: Session,
  { dryRun, yes, reinstate = [] }: Flags,
  { id, atMs }: Backup__Output,
): Promise<void> {
  const { client, shell } = session;
  const { changes, plan, reinstatements } = await whileReading(
    session,
    client.restoreCluster({ backup: id, dryRun: true, reinstate }),
  );
  for (const change of [...changes, ...planLines(plan)]) note(shell, change);
  const source = sourceText(shell, id, atMs);
  const what = `This will replace the users, the settings and the accounting history with those of ${source}, and restore the files and Kubernetes.`;
  if (dryRun) {
    for (const each of reinstatements) note(shell, `This will ${reinstatementText(each)}.`);
    return note(shell, `${what} Nothing was changed.`);
  }
  const confirmed = await confirmReinstatements(shell, reinstatements, { reinstate, yes });
  await confirm(shell, what, 'restore', yes);
  const { operation } = await whileReading(
    session,
    client.restoreCluster({ backup: id, reinstate: confirmed }),
  );
  note(shell, 'The restore has started, and continues if you press Ctrl-C.');
  await followOperation(session, operation, {
    live: async step => (step === 'files' ? progressIn(await client.getRestoreStatus()) : ''),
  });
  await print(session, { backup: id, operation }, `Restored the cluster from ${source}.\n`);
}

async function restoreKubernetes(session: Session, { backup: wanted, dryRun, yes }: Flags): Promise<void> {
  const { client, shell } = session;
  const found = (await backupsOf(session)).find(({ id, isOwn, isPartial }) =>
    wanted ? id === wanted : isOwn && !isPartial,
  );
  if (!found)
    throw usageError('there is no such backup', 'add --backup with an ID from "clusterctl backup list"');
  const source = sourceText(shell, found.id, found.atMs);
  const what = `This will create all Kubernetes objects of ${source} that are missing, also those that somebody has deleted since.`;
  if (dryRun) return note(shell, `${what} Nothing was changed.`);
  await confirm(shell, what, 'restore', yes);
  const { operation } = await whileReading(
    session,
    client.restoreCluster({ backup: found.id, onlyKubernetes: true }),
  );
  await followOperation(session, operation);
  await print(session, { backup: found.id, operation }, `Restored the Kubernetes objects from ${source}.\n`);
}

async function importState(
  session: Session,
  { dryRun, yes, reinstate = [] }: Flags,
  file: string,
): Promise<void> {
  const { client, shell } = session;
  const content = await readInput(file);
  const { changes, version, reinstatements } = await withProgress(
    session,
    client.importState({ content, dryRun: true, reinstate }),
    async () => 'checking the changes',
  );
  const lines = [
    ...changes,
    ...(dryRun ? reinstatements.map(each => `this will ${reinstatementText(each)}`) : []),
  ];
  await print(session, { changes, reinstatements }, lines.map(line => `${plain(line)}\n`).join(''));
  if (changes.length === 0)
    return note(shell, 'The cluster already matches the backup. Nothing was changed.');
  if (dryRun) return note(shell, 'Nothing was changed.');
  const confirmed = await confirmReinstatements(shell, reinstatements, { reinstate, yes });
  await confirm(shell, 'This will change the running cluster as shown above.', 'restore', yes);
  await client.importState({ content, version, reinstate: confirmed });
  note(shell, 'Restored the backup.');
}
