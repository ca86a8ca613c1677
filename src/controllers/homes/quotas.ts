// The quotas of the replicated shared folders. Each home and each project is an XFS project, whose size the file system always knows.
import { createHash } from 'node:crypto';
import { Backoff } from '../../host/backoff.ts';
import type { Host } from '../../host/host.ts';
import { Task } from '../../host/tasks.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { exportedFolder, volumeFolder, volumeUnit } from '../../integrations/nfs/server.ts';
import { type HomeUsage, probeFolder, volumesFolder } from '../../model/home.ts';
import { tenantsIn } from '../../model/namespaces.ts';
import { capacityGib, growthLimitGib } from '../../model/placement.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { InputOf, WantedFolder } from '../../model/tasks.ts';
import { quotaBytes, settingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';

/** The share of the storage that one person or one folder gets without a quota. Her inodes, of 512 bytes each, may take another tenth. */
const defaultShare = 0.8;
const inodeShare = 0.1;
const usageTimeoutS = 60;

/** The health check must be able to write, whatever the pods have done. Only root can write modules. */
const hasQuota = ({ path, kind }: WantedFolder) => path !== probeFolder && kind !== 'modules';

type Limits = Omit<InputOf<'set-quotas'>, 'volume' | 'top'>;

/** Pure. @param areOff set while files arrive from a backup or another storage, which no quota may stop */
export function limitsOf(view: ClusterView, folders: readonly WantedFolder[], areOff: boolean): Limits {
  const { users, projects, groups } = settingsIn(view);
  const capacity = areOff ? 0 : capacityGib(view) * 2 ** 30;
  const usual = Math.floor(defaultShare * capacity);
  const bytesOf = (owner: { readonly quota?: string | undefined } | undefined) =>
    areOff || !owner?.quota ? 0 : quotaBytes(owner.quota);
  const ownerOf = ({ kind, id }: WantedFolder) =>
    kind === 'project'
      ? projects.find(({ name }) => groups.some(each => each.name === name && each.gid === id))
      : users.find(({ uid }) => uid === id);
  // Files that are already staged could not be moved into a quota that begins meanwhile. Unlike homes, volumes come with the start of k3s.
  const limited = folders.filter(each => hasQuota(each) && !(areOff && each.path === volumesFolder));
  return {
    defaultBytes: usual,
    keepsReserve: !areOff && growthBytes(view) > 0,
    defaultInodes: Math.floor((inodeShare * capacity) / 512),
    folders: limited.map(each => ({ ...each, bytes: bytesOf(ownerOf(each)) || usual })),
    volumes: limited.some(({ path }) => path === volumesFolder)
      ? tenantsIn(view).map(({ namespace, id }) => ({ path: `${volumesFolder}/${namespace}`, id }))
      : [],
    // What somebody was given on purpose counts for more than the default.
    people: users.map(user => {
      const given = [user, ...projects.filter(({ members }) => members.includes(user.name))].map(bytesOf);
      return { id: user.uid, bytes: Math.max(usual, ...given) };
    }),
  };
}

const places = { volume: volumeFolder, top: exportedFolder };

/** A number that changes whenever the free space of the volume has changed by a twentieth. It is 0 on other members than the server. */
export async function freeSpaceStep(host: Host): Promise<number> {
  const freeMib = ((await host.roomIn(volumeFolder)) ?? 0) / 2 ** 20;
  return Math.round(Math.log(Math.max(1, freeMib)) / Math.log(1.05));
}

export class Quotas {
  readonly #retries = new Backoff(10_000, 600_000);
  #attempt = 0;
  #applied = '';

  /** Sets the limits on the server. Resolves with a message for each problem. */
  async keep(host: Host, view: ClusterView, limits: Limits): Promise<readonly Problem[]> {
    const free = limits.keepsReserve && (await freeSpaceStep(host));
    // Another server may have set other limits since this one last served.
    const inputs = JSON.stringify([limits, free, view.storage.version, this.#attempt]);
    const id = createHash('sha256').update(inputs).digest('hex');
    if (id === this.#applied) return [];
    const task = new Task(host, 'set-quotas');
    const properties = [`PartOf=${volumeUnit}`, `After=${volumeUnit}`];
    const look = () => task.ensure(id, async () => ({ ...places, ...limits }), { properties });
    // It takes longer only if it must count a folder that was there before its owner.
    await waitUntil(host, { timeoutMs: 20_000, pollMs: 500 }, async () => (await look()).state !== 'running');
    const { state, text } = await look();
    if (state === 'done') this.#applied = id;
    if (state === 'failed' && this.#retries.tryNow(view.nowMs)) this.#attempt += 1;
    return state === 'done' ? [] : [newProblem('quotas-unset', { cause: text })];
  }
}

/** Runs on the server. @throws Error */
export async function usageOn(
  host: Host,
  view: ClusterView,
  folders: readonly WantedFolder[],
): Promise<HomeUsage> {
  const usage = await new Task(host, 'read-quotas').answer(
    { ...places, folders: folders.filter(hasQuota) },
    usageTimeoutS,
  );
  return { ...usage, growthBytes: growthBytes(view) };
}

export const growthBytes = (view: ClusterView) =>
  (growthLimitGib(view) - (view.storage.volume?.sizeGib ?? 0)) * 2 ** 30;
