// Lets users and administrators look at the backups, and restore from them.
import { normalize } from 'node:path';
import type { Backup } from '../../model/backup.ts';
import type { FilePlan } from '../../model/file-plan.ts';
import { isShared, projectsFolder, sharedFolder, storageInUse } from '../../model/home.ts';
import { runningOperations } from '../../model/operations.ts';
import { restoreRequest } from '../../model/restore-request.ts';
import { messageOf } from '../../model/service-error.ts';
import type { SignedRequest } from '../../model/signed-request.ts';
import { settingsIn as usersIn, withProjectGroups } from '../../model/users.ts';
import { restoreCluster as clusterSequence, restoreKubernetes } from '../../operations/restore-cluster.ts';
import { restoreFiles as filesSequence } from '../../operations/restore-files.ts';
import { askMember } from '../request/ask.ts';
import { authorise } from '../request/caller.ts';
import { openOperation, refusalTexts } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { denied, invalid, notFound, rejected } from '../request/refusal.ts';
import { signerOf } from '../request/signer.ts';
import { askRunner, runnerOf } from './backups.ts';
import { refuseReinstatements } from './removals.ts';
import { backupFrom, restoreState } from './state-backup.ts';

interface Requester {
  /** 0 for an administrator. */
  readonly uid: number;
  /** The folders within which the requester may restore. */
  readonly folders: readonly string[];
}

/**
 * Identifies the user who has signed `request`. Without a credential, the caller must be an administrator.
 * @throws Refusal
 */
async function requesterOf(
  { agent, host, caller }: AdminContext,
  credential: string,
  request: SignedRequest,
): Promise<Requester> {
  if (credential === '') {
    authorise(caller, 'administrator');
    return { uid: 0, folders: [sharedFolder] };
  }
  const uid = await signerOf(host, credential, request);
  const settings = usersIn(agent.view());
  const user = withProjectGroups(settings).find(each => each.uid === uid);
  if (!user)
    throw denied('only the users of the cluster can restore their own files: run the command with sudo');
  const projects = settings.projects.filter(({ name }) => user.groups.includes(name));
  return { uid: user.uid, folders: [user.home, ...projects.map(({ name }) => `${projectsFolder}/${name}`)] };
}

/** Returns the path without `..` and a final slash. @throws Refusal unless the requester may restore there */
function permitted({ folders }: Requester, given: string): string {
  const path = normalize(given).replace(/(?<=.)\/$/, '');
  if (
    !restoreRequest.shape.path.safeParse(given).success ||
    !isShared(path) ||
    path.startsWith(`${sharedFolder}/.staging`)
  )
    throw invalid('bad-path', `only the files in ${sharedFolder} have backups`);
  if (!folders.some(folder => `${path}/`.startsWith(`${folder}/`)))
    throw denied(`you can restore only files in ${folders.join(' and ')}`);
  return path;
}

export const listBackups: Handler<'ListBackups'> = async (admin, { credential }) => {
  const { uid } = await requesterOf(admin, credential, 'list');
  return { backups: await askRunner(admin, 'backup.list', { uid }) };
};

export const listVersions: Handler<'ListVersions'> = async (admin, { credential, path }) => {
  const who = await requesterOf(admin, credential, { versionsOf: path });
  return {
    versions: await askRunner(admin, 'backup.versions', { uid: who.uid, path: permitted(who, path) }),
  };
};

export const restoreFiles: Handler<'RestoreFiles'> = async (admin, { credential, ...request }) => {
  const who = await requesterOf(admin, credential, request);
  const view = admin.agent.view();
  const { backup, overwrite, dryRun } = request;
  const spec = {
    path: permitted(who, request.path),
    to: request.to && permitted(who, request.to),
    backup,
    overwrite,
    dryRun,
  };
  if (!/^[0-9a-f]{0,64}$/.test(backup))
    throw notFound('no-such-backup', 'there is no such backup: run "clusterctl backup list"');
  const runner = runnerOf(admin);
  if (storageInUse(view) === 'none')
    throw rejected(
      'no-role',
      'the machines do not share their folders: run "clusterctl home set replicated" as root',
    );
  const running = runningOperations(view, 'restore-files').find(({ token }) => token === who.uid);
  if (running && JSON.stringify(running.spec) === JSON.stringify(spec)) return { operation: running.id };
  if (running) throw rejected('already-running', 'another restore of yours is running: wait for it to end');
  return { operation: await openOperation(admin, filesSequence, runner.id, spec, who.uid) };
};

export const getRestoreStatus: Handler<'GetRestoreStatus'> = async (admin, { credential }) => {
  const { uid } = await requesterOf(admin, credential, 'status');
  const view = admin.agent.view();
  const latest = view.operations.findLast(
    ({ kind, token }) => ['restore-files', 'restore'].includes(kind) && token === uid,
  );
  const member =
    view.nodes.find(({ id }) => latest?.kind === 'restore-files' && id === latest.node) ?? runnerOf(admin);
  const { state, text, result } = await askMember(admin, member, 'backup.restoreStatus', { version: 0, uid });
  const { caches = [], fileBytesMax = 0, ...counts } = result ?? {};
  return { state, text, ...counts, caches, fileBytesMax };
};

export const restoreCluster: Handler<'RestoreCluster'> = async (
  admin,
  { backup, dryRun, onlyKubernetes, reinstate },
) => {
  const [running] = runningOperations(admin.agent.state, 'restore');
  if (running?.spec.backup === backup && !dryRun) return { operation: running.id };
  if (running && !dryRun) throw rejected('already-running', refusalTexts['already-running']);
  const backups = await askRunner(admin, 'backup.list', { uid: 0 });
  const found = backups.find(({ id }) => id === backup);
  if (!found) throw notFound('no-such-backup', `backup ${backup} not found`);
  const spec = { backup, cluster: found.cluster, hasHomes: found.hasHomes };
  if (onlyKubernetes && !(await askRunner(admin, 'backup.extractObjects', { backup })))
    throw notFound('no-such-backup', `backup ${backup} has no Kubernetes objects`);
  if (onlyKubernetes)
    return dryRun
      ? {}
      : { operation: await openOperation(admin, restoreKubernetes, admin.agent.options.id, spec) };
  const state = await askRunner(admin, 'backup.state', { backup });
  const { later, notes } = await lastStateOf(admin, backups, found);
  const preview = await restoreState(admin, state, { dryRun: true, isNewCluster: true, reinstate, later });
  const { reinstatements } = preview;
  const changes = [...preview.changes, ...notes];
  if (dryRun) return { changes, reinstatements, plan: found.hasHomes ? await planOf(admin, found) : null };
  refuseReinstatements(reinstatements);
  const confirmed = reinstate.length > 0 ? { ...spec, reinstate } : spec;
  return {
    changes,
    operation: await openOperation(admin, clusterSequence, admin.agent.options.id, confirmed),
  };
};

/** The state in the newest backup of the cluster that has made `chosen`, unless that is `chosen` itself. @param backups newest first */
async function lastStateOf(admin: AdminContext, backups: readonly Backup[], chosen: Backup) {
  const { id } = backups.find(({ cluster }) => cluster === chosen.cluster) ?? chosen;
  if (id === chosen.id) return { notes: [] };
  try {
    return { later: backupFrom(await askRunner(admin, 'backup.state', { backup: id })), notes: [] };
  } catch (error) {
    // That may be why the operator has chosen an older one.
    const cause = `cannot read the newer backup ${id} (${messageOf(error)})`;
    return { notes: [`${cause}, so the users, keys and rights that were removed before it come back`] };
  }
}

/** The list of the backups has no number of files. A cluster without a storage gets the one in the backup, whose room is unknown. */
async function planOf(admin: AdminContext, { bytes }: Backup): Promise<FilePlan> {
  const storage = storageInUse(admin.agent.view());
  const places = [
    { member: '', path: sharedFolder, effect: 'restore', files: 0, bytes, isComplete: true } as const,
  ];
  if (storage === 'none') return { places, target: '' };
  return {
    places,
    target: sharedFolder,
    roomBytes: await askMember(admin, runnerOf(admin), 'home.room', { storage }),
  };
}
