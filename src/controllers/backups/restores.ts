// Answers the questions about backups, and runs restores, on the member that reaches the repository. The asking agent has identified the user.
import { sharedIn } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { pieceOf } from '../../host/pieces.ts';
import { tryRun } from '../../host/run-checked.ts';
import { Task } from '../../host/tasks.ts';
import { accountsInBackup, objectsInBackup, ownClusters, stateInBackup } from '../../model/backup.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import type { Account, InputOf } from '../../model/tasks.ts';
import { settingsIn as usersIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import { repositoryOf, restoreTask } from './runner.ts';

/** A request to a member ends after 150 s. */
const answerTimeoutS = 130;

/** The groups come from this machine, because system groups are not in the settings. Undefined if it lacks the account. */
async function accountOf(host: Host, uid: number): Promise<Account | undefined> {
  const groups = await tryRun(host, 'id', ['--groups', String(uid)], { timeoutMs: commandTimeoutMs });
  return groups === undefined ? undefined : { uid, gids: groups.trim().split(' ').map(Number) };
}

async function readerOf(host: Host, view: ClusterView, uid: number): Promise<InputOf<'list'>> {
  const account = uid === 0 ? undefined : await accountOf(host, uid);
  if (uid !== 0 && !account) throw new Error(problemText('account-missing'));
  return { repository: await repositoryOf(host, view), account, clusters: ownClusters(view) };
}

/** Each user gets one question at a time, because each starts programs as root. */
function questionOf<Kind extends 'list' | 'versions'>(host: Host, kind: Kind, uid: number): Task<Kind> {
  const task = new Task(host, kind, `question-${uid}`);
  if (uid !== 0 && task.isAsked) throw new Error(problemText('request-busy'));
  return task;
}

/** Resolves with the path of the file on this machine; undefined if the backup lacks it. */
async function extract(
  host: Host,
  view: ClusterView,
  backup: string,
  file: string,
): Promise<string | undefined> {
  const task = new Task(host, 'extract');
  const target = extractedAt(task, file);
  const exists = await task.answer(
    { repository: await repositoryOf(host, view), backup, file, target },
    answerTimeoutS,
  );
  return exists ? target : undefined;
}

const extractedAt = ({ folder }: Task<'extract'>, file: string) => `${folder}/${file.replaceAll('/', '-')}`;

/** @param viewAt resolves with a view that has this version of the backup settings */
export function restoreRequests(
  viewAt: (host: Host, version: number) => Promise<ClusterView>,
): RequestHandlers {
  return {
    async 'backup.list'(host, { version, uid }) {
      const reader = await readerOf(host, await viewAt(host, version), uid);
      return await questionOf(host, 'list', uid).answer(reader, answerTimeoutS);
    },
    async 'backup.versions'(host, { version, uid, path }) {
      const reader = await readerOf(host, await viewAt(host, version), uid);
      return await questionOf(host, 'versions', uid).answer({ ...reader, path }, answerTimeoutS);
    },
    async 'backup.state'(host, { version, backup }) {
      const file = await extract(host, await viewAt(host, version), backup, stateInBackup);
      if (file === undefined) throw new Error(`backup ${backup} has no settings`);
      return new TextDecoder().decode(await host.readFile(file));
    },
    'backup.extractAccounts': async (host, { version, backup }) =>
      (await extract(host, await viewAt(host, version), backup, accountsInBackup)) !== undefined,
    'backup.accounts': (host, { offset }) =>
      pieceOf(host, extractedAt(new Task(host, 'extract'), accountsInBackup), offset),
    'backup.extractObjects': async (host, { version, backup }) =>
      (await extract(host, await viewAt(host, version), backup, objectsInBackup)) !== undefined,
    'backup.objects': (host, { offset }) =>
      pieceOf(host, extractedAt(new Task(host, 'extract'), objectsInBackup), offset),
    async 'backup.restore'(host, { version, operation, uid, ...request }) {
      const input = async () => {
        const view = await viewAt(host, version);
        const affected = usersIn(view).users.filter(
          ({ home }) =>
            uid === 0 && (`${request.path}/`.startsWith(`${home}/`) || home.startsWith(`${request.path}/`)),
        );
        const owners: Record<string, Account> = {};
        for (const user of affected) {
          const account = await accountOf(host, user.uid);
          if (account) owners[user.home] = account;
        }
        return { ...(await readerOf(host, view, uid)), ...request, shared: sharedIn(view), owners };
      };
      const properties = uid === 0 ? [] : ['Slice=user.slice'];
      return await restoreTask(host, uid)
        .ensure(String(operation), input, { properties })
        .catch(error => ({ state: 'failed' as const, text: messageOf(error) }));
    },
    'backup.restoreStatus': (host, { uid }) => restoreTask(host, uid).status(),
  };
}
