// Forwards the requests about the nightly backups to the member that makes them.
import { recordOf, runnerIn, secretOf, settingsIn } from '../../model/backup.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { runningOperations } from '../../model/operations.ts';
import type { AnswerTo, RequestName, RequestOf } from '../../model/requests.ts';
import { firstBackup } from '../../operations/first-backup.ts';
import { restoreCluster as restoreSequence } from '../../operations/restore-cluster.ts';
import { askMember } from './ask.ts';
import { authorise } from './caller.ts';
import { changeConfig } from './config.ts';
import { memberNamed, openOperation, refusalTexts } from './decide.ts';
import type { AdminContext, Handler } from './handler.ts';
import { withPackages } from './packages.ts';
import { notFound, rejected, unavailable } from './refusal.ts';
import { restoreState } from './state-backup.ts';

type BackupRequest = Extract<RequestName, `backup.${string}`>;

/** @throws Refusal */
async function ask<Name extends BackupRequest>(
  admin: AdminContext,
  name: Name,
  request: Omit<RequestOf<Name>, 'version'>,
): Promise<AnswerTo<Name>> {
  // Without a credential, the member takes the caller for an administrator.
  if ('credential' in request && request.credential === '') authorise(admin.caller, 'administrator');
  const view = admin.agent.view();
  if (settingsIn(view).repository === '')
    throw rejected('no-role', 'there are no backups: run "clusterctl backup set" as root');
  const runner = runnerIn(view);
  if (!runner)
    throw unavailable(
      'nobody-answers',
      'the member that makes the backups is offline: run "clusterctl service show backup"',
    );
  const version = view.settings.backup?.version ?? 0;
  return await askMember(admin, runner, name, { ...request, version } as RequestOf<Name>);
}

export const setRepository: Handler<'SetRepository'> = async (admin, request) => {
  const { repository, member, at, password, environment, sshKey, dryRun, force, forRestore } = request;
  const { agent } = admin;
  if (member) memberNamed(admin, member);
  const lacksRestic =
    repository !== '' && agent.view().nodes.some(each => !each.capabilities.includes('restic'));
  const edit = (config: ClusterConfig) => ({
    ...withPackages(config, lacksRestic ? ['restic'] : []),
    backup: {
      repository,
      member: member ?? (config.backup.repository === repository ? config.backup.member : ''),
      at: at ?? config.backup.at,
    },
  });
  const startsBackup = repository !== '' && !dryRun && !forRestore;
  const secrets = { backup: { password, environment, sshKey } };
  // The operation must start even if the caller hangs up while restic is being installed.
  const change = await changeConfig(admin, edit, {
    dryRun,
    force,
    secrets,
    ...(startsBackup && { noWait: true }),
  });
  if (!startsBackup) return { change };
  return {
    change: { ...change, pending: [] },
    operation: await openOperation(admin, firstBackup, agent.options.id, undefined),
  };
};

export const getPassword: Handler<'GetPassword'> = async ({ agent }) => ({
  password: secretOf(agent.view(), 'password'),
});

export const startBackup: Handler<'StartBackup'> = async admin => {
  await ask(admin, 'backup.start', { creates: !recordOf(admin.agent.view(), 'done') });
  return {};
};

export const getBackupStatus: Handler<'GetBackupStatus'> = admin => ask(admin, 'backup.status', {});

export const listBackups: Handler<'ListBackups'> = async (admin, request) => ({
  backups: await ask(admin, 'backup.list', request),
});

export const restoreFiles: Handler<'RestoreFiles'> = async (admin, request) => ({
  backups: await ask(admin, 'backup.restore', request),
});

export const getRestoreStatus: Handler<'GetRestoreStatus'> = (admin, request) =>
  ask(admin, 'backup.restoreStatus', request);

export const restoreCluster: Handler<'RestoreCluster'> = async (admin, { backup, dryRun }) => {
  const [running] = runningOperations(admin.agent.state, 'restore');
  if (running?.spec.backup === backup && !dryRun) return { operation: running.id };
  if (running && !dryRun) throw rejected('already-running', refusalTexts['already-running']);
  const { hasHomes } =
    (await ask(admin, 'backup.list', { credential: '' })).find(({ id }) => id === backup) ?? {};
  if (hasHomes === undefined) throw notFound('no-such-backup', `backup ${backup} not found`);
  const { changes } = await restoreState(admin, await ask(admin, 'backup.state', { backup }), {
    dryRun: true,
    isNewCluster: true,
  });
  if (dryRun) return { changes };
  return {
    changes,
    operation: await openOperation(admin, restoreSequence, admin.agent.options.id, { backup, hasHomes }),
  };
};
