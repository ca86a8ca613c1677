// Chooses the repository, and starts backups and checks.
import { recordOf, runnerIn, secretOf, settingsIn } from '../../model/backup.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { runningOperations } from '../../model/operations.ts';
import type { AnswerTo, RequestName, RequestOf } from '../../model/requests.ts';
import type { ViewNode } from '../../model/view.ts';
import { backup, checkBackup as checkSequence } from '../../operations/backup.ts';
import { askMember } from '../request/ask.ts';
import { memberNamed, openOperation } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { rejected, unavailable } from '../request/refusal.ts';
import { changeConfig } from './config.ts';
import { withPackages } from './packages.ts';

/** The member that reaches the repository. @throws Refusal */
export function runnerOf({ agent }: AdminContext): ViewNode {
  const view = agent.view();
  if (settingsIn(view).repository === '')
    throw rejected('no-role', 'there are no backups: run "clusterctl backup set" as root');
  const runner = runnerIn(view);
  if (runner) return runner;
  throw unavailable(
    'nobody-answers',
    'the machine that makes the backups is offline: run "clusterctl service show backup"',
  );
}

/** @throws Refusal */
export function askRunner<Name extends Extract<RequestName, `backup.${string}`>>(
  admin: AdminContext,
  name: Name,
  request: Omit<RequestOf<Name>, 'version'>,
): Promise<AnswerTo<Name>> {
  const version = admin.agent.view().settings.backup?.version ?? 0;
  return askMember(admin, runnerOf(admin), name, { ...request, version } as RequestOf<Name>);
}

/**
 * Resolves with the ID of the backup that is running, or of a new one.
 * @param creates only an operator creates a repository: at night, a missing one means that something is wrong
 * @throws Refusal
 */
export async function openBackup(admin: AdminContext, creates: boolean): Promise<number> {
  const [running] = runningOperations(admin.agent.state, 'backup');
  if (running) return running.id;
  return await openOperation(admin, backup, runnerOf(admin).id, { creates });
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
    isRestored: forRestore,
    ...(startsBackup && { noWait: true }),
  });
  if (!startsBackup) return { change };
  return {
    change: { ...change, pending: [] },
    operation: await openBackup(admin, true),
  };
};

export const getPassword: Handler<'GetPassword'> = async ({ agent }) => ({
  password: secretOf(agent.view(), 'password'),
});

export const startBackup: Handler<'StartBackup'> = async admin => ({
  operation: await openBackup(admin, !recordOf(admin.agent.view(), 'done')),
});

export const checkBackup: Handler<'CheckBackup'> = async (admin, { readsAll }) => {
  return { operation: await openOperation(admin, checkSequence, runnerOf(admin).id, { readsAll }) };
};

export const getBackupStatus: Handler<'GetBackupStatus'> = admin => askRunner(admin, 'backup.status', {});
