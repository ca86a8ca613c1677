// Keeps one data folder on this member.
import { Backoff } from '../../host/backoff.ts';
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { deviceNumberAt } from '../../host/mounts.ts';
import { type Space, spaceAt } from '../../host/space.ts';
import { failureUnconfined, setKernelParameter } from '../../host/systemd.ts';
import { exportAt, exportAtPort, prepareClient } from '../../integrations/nfs/client.ts';
import { dataRunFolder } from '../../integrations/nfs/folder-server.ts';
import { usualNfsPort } from '../../integrations/nfs/mounts.ts';
import { forgetRelease, releaseAtShutdown } from '../../integrations/nfs/shutdown.ts';
import { guardsPort } from '../../integrations/nftables/table.ts';
import {
  type DataFolder,
  isOfMember,
  memberOf,
  pathOf,
  serves,
  settingsIn,
  sourceOf,
} from '../../model/data.ts';
import { isHere } from '../../model/drains.ts';
import { newProblem, type Problem } from '../../model/problems/catalogue.ts';
import { messageOf, ServiceError } from '../../model/service-error.ts';
import type { Mountable } from '../../model/tasks.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { type Definition, isDirect } from './definition.ts';
import { MountPoint } from './mount-point.ts';
import { OwnFolder, pinOf, removeOwnFolder, safetyOptions } from './own-folder.ts';
import { needPrograms } from './programs.ts';

const trialTimeoutS = 15;
/** `clusterctl status` mentions a folder that is this full. */
const fullPercent = 95;
/** The first attempts can come before the firewall of the folder's member has admitted this one. */
const quietFailures = 3;

export interface Outcome {
  readonly problem?: Problem;
  /** A new folder is `coming` until it has worked here, or has `failed` for a reason that waiting does not change. */
  readonly stage: 'working' | 'coming' | 'failed' | 'away';
  /** Set while this member serves the folder. */
  readonly servedPort?: number;
}

/** Pure. */
export function mountableOf(definition: Definition): Mountable {
  const safety = safetyOptions(definition.readOnly);
  if (definition.kind === 'own' && isDirect(definition))
    return { what: pinOf(definition.port), type: 'none', options: ['bind', ...safety] };
  const mountable = definition.kind === 'nas' ? exportAt(definition.source) : exportAtPort(definition.port);
  // Without a file system of its own, giving this mount up would also fail another one of the same export.
  return { ...mountable, options: [...mountable.options, 'nosharecache', 'retry=0', ...safety] };
}

/** Says why another member does not serve its folder; undefined if it does, and for a NAS. Pure. */
export function outageOf(view: ClusterView, folder: DataFolder): Problem | undefined {
  if (!isOfMember(folder)) return undefined;
  const about = { path: pathOf(folder), name: folder.name };
  const member = memberOf(view, folder);
  if (!member) return newProblem('data-no-member', { ...about, machine: sourceOf(folder).machine });
  if (!isHere(member)) return newProblem('data-member-off', { ...about, member: member.name });
  return serves(member, folder)
    ? undefined
    : newProblem('data-unserved', { path: about.path, member: member.name });
}

/** mount.nfs(8) names the place of a trial, which means nothing to an operator. */
export const withoutMountPoint = (message: string) => message.replace(/ on \/run\/\S+$/, '');

const releaseNameOf = ({ name }: Definition) => `data-${name}`;

/** Takes a folder away from this member, also if it is in use. No file changes. @throws ServiceError */
export async function takeAway(host: Host, definition: Definition): Promise<void> {
  const point = new MountPoint(host, definition);
  // A member's server is going too, so a program with an open file would wait for ever. Linux has this switch since 6.5.
  const shutdownSwitch = `/sys/fs/nfs/${await deviceNumberAt(host, point.path)}/shutdown`;
  const losesServer = definition.kind !== 'nas' && (await point.isMounted()) && !(await point.isBound());
  if (losesServer && (await textOf(host, shutdownSwitch)) !== undefined)
    await setKernelParameter(host, shutdownSwitch, '1');
  // Programs may finish their work on a NAS that responds.
  const isSilent = async () => (await spaceAt(host, point.path).catch(() => undefined)) === undefined;
  const isNasSilent = definition.kind === 'nas' && (await point.isMounted()) && (await isSilent());
  await point.close(losesServer || isNasSilent);
  await forgetRelease(host, releaseNameOf(definition));
  if (definition.kind === 'own') await removeOwnFolder(host, definition.port);
  await point.remove();
}

export class FolderKeeper {
  readonly #definition: Definition;
  readonly #own = new OwnFolder();
  readonly #attempts = new Backoff(2000, 30_000);
  #failure: { readonly error: ServiceError; readonly count: number } | undefined;
  #hasWorked = false;

  constructor(definition: Definition) {
    this.#definition = definition;
  }

  /** Never rejects, because one folder must not fail the others. */
  async keep(host: Host, view: ClusterView, folder: DataFolder): Promise<Outcome> {
    const point = new MountPoint(host, this.#definition);
    let served: Pick<Outcome, 'servedPort'> = {};
    try {
      await point.prepare(mountableOf(this.#definition));
      await point.uncover();
      if (this.#definition.kind === 'own' && isOfMember(folder)) {
        await this.#own.keepPinned(host, folder, point);
        if (isDirect(this.#definition) && !(await point.isMounted())) await point.open();
        await this.#own.keepServing(host, view, folder);
        served = { servedPort: this.#definition.port };
      }
      if (!isDirect(this.#definition)) await this.#keepMounted(host, view, folder, point);
      const space = await this.#probe(host, view, folder, point);
      this.#hasWorked = true;
      const problem = folder.readOnly ? undefined : fullness(point.path, space);
      return { stage: 'working', ...(problem && { problem }), ...served };
    } catch (error) {
      const problem = problemOf(folder, error);
      const isEarly = (this.#failure?.count ?? quietFailures) < quietFailures && isOfMember(folder);
      const isComing = error instanceof Waiting || problem.code === 'data-unserved' || isEarly;
      const isNew = !this.#hasWorked && settingsIn(view).added.includes(folder.name);
      if (!isNew) return { stage: 'away', problem, ...served };
      return { stage: isComing ? 'coming' : 'failed', problem, ...served };
    }
  }

  /** @throws Waiting, ServiceError */
  async #keepMounted(host: Host, view: ClusterView, folder: DataFolder, point: MountPoint): Promise<void> {
    const { port = usualNfsPort } = folder.served ?? {};
    await needPrograms(host, isOfMember(folder) ? 'client' : 'client of a NAS');
    if (isOfMember(folder)) await prepareClient(host, view.self.id);
    const isOwn = this.#definition.kind === 'own';
    // Before 0.4.0, a member has used all its own folders directly. Programs that still do must not lose sight of each other's locks.
    if (isOwn && (await point.isBound())) {
      await point.closeIfIdle();
      if (await point.isMounted()) return;
    }
    if (!(await point.isMounted())) {
      await forgetRelease(host, releaseNameOf(this.#definition));
      const outage = isOwn ? undefined : outageOf(view, folder);
      if (outage) throw new ServiceError(outage);
      if (isOfMember(folder) && !(await guardsPort(host, port)))
        throw new Waiting('mount', 'waiting for the firewall');
      await this.#tryMount(host, view, folder);
      await point.open();
    }
    const release = { folder: point.path, port, waitsForFailover: false };
    await releaseAtShutdown(host, releaseNameOf(this.#definition), release);
  }

  /** Mounts the folder where nobody sees it, so that a failure reaches no waiting program. @throws ServiceError */
  async #tryMount(host: Host, view: ClusterView, folder: DataFolder): Promise<void> {
    if (!this.#attempts.tryNow(view.nowMs) && this.#failure) throw this.#failure.error;
    const { what, type, options } = mountableOf(this.#definition);
    const place = `${dataRunFolder}/trial`;
    await host.ensureFolder(dataRunFolder, { mode: 0o700 });
    await host.ensureFolder(place, { mode: 0o700 });
    const command = ['mount', '-t', type, '-o', options.join(), what, place];
    const properties = ['PrivateMounts=yes', 'Environment=LC_ALL=C'];
    const output = await failureUnconfined(host, command, trialTimeoutS, undefined, properties);
    if (output === undefined) {
      this.#failure = undefined;
      return;
    }
    const isSilent = /^timeout|timed out|refused|No route|unreachable/m.test(output);
    const problem = isSilent
      ? silence(folder)
      : unusable(folder, withoutMountPoint(output.split('\n').at(-1) ?? ''));
    this.#failure = { error: new ServiceError(problem), count: (this.#failure?.count ?? 0) + 1 };
    throw this.#failure.error;
  }

  /** The kernel serves without its agent, so only the folder itself can tell that it is away. @throws ServiceError */
  async #probe(
    host: Host,
    view: ClusterView,
    folder: DataFolder,
    point: MountPoint,
  ): Promise<Space | undefined> {
    try {
      return await spaceAt(host, point.path);
    } catch (error) {
      // The export was created again, so only a new mount works.
      const isStale = /Stale file handle/.test(String((error as Error).cause));
      if (isStale) await point.close();
      const outage = this.#definition.kind === 'member' ? outageOf(view, folder) : undefined;
      throw new ServiceError(outage ?? silence(folder));
    }
  }
}

const silence = (folder: DataFolder) =>
  newProblem('data-silent', { path: pathOf(folder), source: folder.source });
const unusable = (folder: DataFolder, cause: string) =>
  newProblem('data-unusable', { path: pathOf(folder), cause });

/** The codes whose text names the folder, and says what it means for programs. */
const outages: readonly Problem['code'][] = [
  'data-member-off',
  'data-no-member',
  'data-unserved',
  'data-disk-missing',
  'data-disk-failed',
  'data-silent',
  'data-unusable',
];

function problemOf(folder: DataFolder, error: unknown): Problem {
  if (error instanceof ServiceError && outages.includes(error.reason)) return error.problem;
  return unusable(folder, messageOf(error));
}

function fullness(path: string, space: Space | undefined): Problem | undefined {
  const percent = space ? Math.floor(100 - (100 * space.roomBytes) / space.bytes) : 0;
  return percent >= fullPercent ? newProblem('data-full', { path, percent }) : undefined;
}
