// The repository of the automatic backup on this member: its room, its move from another member, and its end.
import { basename, dirname } from 'node:path';
import { automaticRepository, backupBytes, deleteRepository } from '../../host/automatic-backup.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { fromPieces, pieceOf } from '../../host/pieces.ts';
import { tryRun } from '../../host/run-checked.ts';
import { systemReserveOf } from '../../integrations/drbd/image.ts';
import { automaticFolder, isAutomatic, placeIn, recordOf, settingsIn } from '../../model/backup.ts';
import { bytesMaxOf, type Offer } from '../../model/backup-place.ts';
import type { Bound } from '../../model/tasks.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Counterparts, RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';

const answerTimeoutMs = 30_000;
/** A repository that is no longer in use can be taken up again for this long. */
const unusedLifeMs = 7 * 86_400_000;
const draftSuffix = '.new';
const repositoryFile = /^(config|[0-9a-f]{64})$/;

export const hasRepository = async (host: Host, view: ClusterView) =>
  (await host.listFolder(automaticRepository(view))).includes('config');

/** restic cannot create a repository among the remains of one, such as those of a backup that was running when it gave up its room. */
export async function clearRemains(host: Host, view: ClusterView): Promise<void> {
  if (isAutomatic(view) && !(await hasRepository(host, view)))
    await deleteRepository(host, automaticRepository(view));
}

/** @throws Error if the room is unknown */
async function roomOn(host: Host, view: ClusterView): Promise<Offer & { readonly reserveBytes: number }> {
  const parent = dirname(automaticFolder);
  const disk = (await host.sizeOf(parent)) ? parent : '/';
  const size = await host.sizeOf(disk);
  const roomBytes = await host.roomIn(disk);
  if (!size || roomBytes === undefined) throw new Error(`cannot measure the free space in ${disk}`);
  const reserveBytes = systemReserveOf(size.bytes);
  const usedBytes = await backupBytes(host, view);
  return { usedBytes, spareBytes: Math.max(0, roomBytes - reserveBytes), reserveBytes };
}

/** Undefined for a repository that an operator has chosen. @throws Error */
export async function boundOn(host: Host, view: ClusterView): Promise<Bound | undefined> {
  if (!isAutomatic(view)) return undefined;
  const room = await roomOn(host, view);
  // The shared folders may have taken all but the reserve, and a backup of a few changes must still be possible then.
  return { bytesMax: bytesMaxOf(room), keptFreeBytes: Math.floor(room.reserveBytes / 2) };
}

export const automaticRequests = (view: Context['view']): RequestHandlers => ({
  'backup.room': async host => roomOn(host, await view()),
  'backup.names': async (host, { folder }) =>
    (await host.listFolder(`${automaticRepository(await view())}/${folder}`)).filter(name =>
      repositoryFile.test(name),
    ),
  'backup.piece': async (host, { folder, name, offset }) =>
    pieceOf(host, [automaticRepository(await view()), folder, name].filter(Boolean).join('/'), offset),
});

/** The layout is in restic's design document. A repository exists once it has the file `config`, which is at the top. */
const folders = [
  ...Array.from({ length: 256 }, (_, byte) => `data/${byte.toString(16).padStart(2, '0')}`),
  'index',
  'keys',
  'snapshots',
  '',
];

/**
 * Copies the repository from `holder`, where nothing changes it meanwhile, and yields the progress after each file. Returns false, and
 * copies nothing, if the holder has none, or if it does not fit here.
 * @throws Error
 */
export async function* fetchRepository(
  host: Host,
  view: ClusterView,
  holder: ViewNode,
  counterparts: Counterparts,
): AsyncGenerator<string, boolean> {
  const silent = () => new Error(`${holder.name}, which has the earlier backups, does not answer`);
  const repository = automaticRepository(view);
  const draft = repository + draftSuffix;
  const held = await counterparts.ask(holder, 'backup.room', null, answerTimeoutMs);
  if (!held) throw silent();
  await deleteRepository(host, draft);
  const own = await roomOn(host, view);
  if (held.usedBytes === 0 || held.usedBytes > own.usedBytes + own.spareBytes) return false;
  await deleteRepository(host, repository);
  await host.ensureFolder(`${draft}/locks`, { mode: 0o700 });
  for (const [at, folder] of folders.entries()) {
    const names = await counterparts.ask(holder, 'backup.names', { folder }, answerTimeoutMs);
    if (!names) throw silent();
    const into = folder === '' ? draft : `${draft}/${folder}`;
    await host.ensureFolder(into, { mode: 0o700 });
    for (const name of names) {
      const content = await fromPieces(offset =>
        counterparts.ask(holder, 'backup.piece', { folder, name, offset }, answerTimeoutMs),
      );
      await host.writeFile(`${into}/${name}`, content, { mode: 0o400 });
      yield `copied ${Math.floor((100 * at) / folders.length)} % of the backups from ${holder.name}`;
    }
  }
  await host.rename(draft, repository);
  return true;
}

/** When a folder in {@link automaticFolder} may be deleted. Pure. */
export function fateOf(view: ClusterView, name: string): 'never' | 'now' | 'when-old' {
  const isBusy = view.operations.some(
    ({ service, node, outcome }) => service === 'backup' && node === view.self.id && outcome === 'running',
  );
  if (isBusy) return 'never';
  if (name.endsWith(draftSuffix)) return 'now';
  // It is an earlier cluster's.
  if (name !== basename(automaticRepository(view))) return 'never';
  const { repository, automatic } = settingsIn(view);
  const place = placeIn(view);
  // The repository that replaces it may never have worked.
  if (repository !== '') return recordOf(view, 'done') ? 'when-old' : 'never';
  if (!automatic || place?.from === view.self.id) return 'now';
  // Without a storage, it may be all that is left of the files.
  return !place || place.holder === view.self.id ? 'never' : 'when-old';
}

/** Deletes the repositories that this member no longer needs. */
export const sweeperGroup = ({
  trustedMs,
  catchUp,
  view,
}: Pick<Context, 'trustedMs' | 'catchUp' | 'view'>): RoleGroup => ({
  name: 'sweeper',
  isBackground: true,
  restMs: () => 600_000,
  async pass(host, seen) {
    for (const name of await host.listFolder(automaticFolder)) {
      const folder = `${automaticFolder}/${name}`;
      const fate = fateOf(seen, name);
      if (fate === 'never' || (fate === 'when-old' && !(await isOld(host, folder, trustedMs)))) continue;
      // An agent that has just started may still be reading what was true long ago.
      if ((await catchUp()) && fateOf(await view(), name) === fate) await deleteRepository(host, folder);
    }
    return [];
  },
});

async function isOld(host: Host, folder: string, trustedMs: Context['trustedMs']): Promise<boolean> {
  const args = ['--format=%Y', `${folder}/snapshots`];
  const savedAtS = await tryRun(host, 'stat', args, { timeoutMs: commandTimeoutMs });
  const isOldAt = (nowMs: number | undefined) =>
    nowMs !== undefined && nowMs - 1000 * Number(savedAtS) >= unusedLifeMs;
  return savedAtS !== undefined && isOldAt(await trustedMs(host));
}
