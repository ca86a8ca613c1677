// Chooses the repository, and starts backups and checks.
import { randomBytes } from 'node:crypto';
import {
  automaticSecret,
  fetchedKey,
  holderIn,
  isAutomatic,
  isPasswordFetched,
  passwordIn,
  recordOf,
  runnerIn,
  service,
  settingsIn,
} from '../../model/backup.ts';
import { ableMembers, choosePlace, isHolderLost } from '../../model/backup-place.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { runningOperations } from '../../model/operations.ts';
import type { AnswerTo, RequestName, RequestOf } from '../../model/requests.ts';
import type { ViewNode } from '../../model/view.ts';
import { backup, checkBackup as checkSequence } from '../../operations/backup.ts';
import { askMember } from '../request/ask.ts';
import { decide, memberNamed, openOperation } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { Refusal, rejected, unavailable } from '../request/refusal.ts';
import { changeConfig } from './config.ts';
import { withPackages } from './packages.ts';
import { saveRecords } from './services.ts';

const offerTimeoutMs = 30_000;
/** The password is needed most when the cluster has no leader, so nobody waits longer for the note that it was fetched. */
const noteTimeoutMs = 3000;

/** The member that reaches the repository. @throws Refusal */
export function runnerOf({ agent }: AdminContext): ViewNode {
  const view = agent.view();
  if (settingsIn(view).repository === '' && !isAutomatic(view))
    throw rejected('no-role', 'there are no backups: run "clusterctl backup set" as root');
  if (isAutomatic(view) && !holderIn(view))
    throw rejected(
      'no-role',
      'there is no backup yet. It starts by itself, or with "clusterctl backup now" as root',
    );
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

/** Chooses the member for the next automatic backup, and gives that a password. @throws Refusal */
async function placeBackup(admin: AdminContext): Promise<ViewNode> {
  const { agent } = admin;
  const view = agent.view();
  if (!isHolderLost(view)) runnerOf(admin);
  const offerOf = (node: ViewNode) =>
    askMember(admin, node, 'backup.room', null, offerTimeoutMs).then(
      offer => [[node.id, offer] as const],
      error => (error instanceof Refusal ? [] : Promise.reject(error)),
    );
  const offers = await Promise.all(ableMembers(view).map(offerOf));
  const place = choosePlace(view, new Map(offers.flat()));
  if (!place)
    throw rejected(
      'no-role',
      'no machine that is online has both restic and the shared folders: run "clusterctl status"',
    );
  if (passwordIn(agent.view()) === '') {
    const sealed = agent.options.sealer.seal(Buffer.from(randomBytes(24).toString('base64url')));
    await decide(admin, { kind: 'secret', name: automaticSecret, sealed });
  }
  return place;
}

/**
 * Resolves with the ID of the backup that is running, or of a new one.
 * @param creates only an operator creates a repository: at night, a missing one means that something is wrong
 * @throws Refusal
 */
export async function openBackup(admin: AdminContext, creates: boolean): Promise<number> {
  const [running] = runningOperations(admin.agent.state, 'backup');
  if (running) return running.id;
  const runner = isAutomatic(admin.agent.view()) ? await placeBackup(admin) : runnerOf(admin);
  return await openOperation(admin, backup, runner.id, { creates });
}

async function notePasswordFetched(admin: AdminContext): Promise<void> {
  const { agent } = admin;
  const message = 'an administrator has the password of the backups';
  const record = { key: fetchedKey, event: 'backup.password-fetched', message, fields: {} };
  // If it is not saved, `status` keeps asking.
  await Promise.race([
    saveRecords(admin, service, [record]),
    agent.until(() => isPasswordFetched(agent.view()), noteTimeoutMs),
  ]);
}

export const setRepository: Handler<'SetRepository'> = async (admin, request) => {
  const { repository, member, at, password, environment, sshKey, dryRun, force, forRestore } = request;
  const { agent } = admin;
  if (member) memberNamed(admin, member);
  const automatic = repository !== '' || request.automatic;
  const lacksRestic =
    repository !== '' && agent.view().nodes.some(each => !each.capabilities.includes('restic'));
  const edit = (config: ClusterConfig) => ({
    ...withPackages(config, lacksRestic ? ['restic'] : []),
    backup: {
      repository,
      automatic,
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
  if (password !== undefined && !dryRun) await notePasswordFetched(admin);
  if (!startsBackup) return { change };
  return {
    change: { ...change, pending: [] },
    operation: await openBackup(admin, true),
  };
};

export const getPassword: Handler<'GetPassword'> = async (admin, { isUnattended }) => {
  const view = admin.agent.view();
  const password = passwordIn(view);
  if (password !== '' && !isAutomatic(view) && !isUnattended) await notePasswordFetched(admin);
  return { password };
};

export const startBackup: Handler<'StartBackup'> = async admin => ({
  operation: await openBackup(admin, !recordOf(admin.agent.view(), 'done')),
});

export const checkBackup: Handler<'CheckBackup'> = async (admin, { readsAll }) => {
  return { operation: await openOperation(admin, checkSequence, runnerOf(admin).id, { readsAll }) };
};

export const getBackupStatus: Handler<'GetBackupStatus'> = async admin => {
  const view = admin.agent.view();
  // The automatic backup may be on its way to this member.
  const [running] = runningOperations(view, 'backup');
  const member = view.nodes.find(({ id }) => id === running?.node) ?? runnerOf(admin);
  return await askMember(admin, member, 'backup.status', { version: view.settings.backup?.version ?? 0 });
};
