// Makes the packages of this machine match the cluster's list.
import { z } from 'zod';
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { systemOf } from '../../host/os-release.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import { accountingPackages, localNames } from '../../model/releases.ts';
import { messageOf, ServiceError, serviceErrorFrom } from '../../model/service-error.ts';
import { parseStored } from '../../model/stored.ts';
import {
  aptGet,
  type Change,
  change,
  finishInterrupted,
  hasMysql,
  installedOn,
  refresh,
  requireRoom,
  simulate,
  unattended,
} from './apt.ts';
import { partOf } from './guarded.ts';
import { newestOffer } from './records.ts';

/** Returns why the package list must not make these changes; undefined if it may. Pure. */
export function objectionTo(changes: readonly Change[], mayAddDriver = false): string | undefined {
  const removed = changes.filter(({ to }) => to === '').map(({ name }) => name);
  if (removed.length > 0) return `apt would remove ${removed.slice(0, 5).join(', ')}`;
  for (const { name, from } of changes) {
    const part = partOf(name);
    // A new kernel or driver takes over at the next boot, even though it replaces no package.
    if (part && (from !== '' || part === 'the kernel' || (part === 'a driver' && !mayAddDriver)))
      return problemText('needs-upgrade', { part, name });
  }
  return undefined;
}

/** The names that are not completely installed. */
export async function missingOn(host: Host, names: readonly string[]): Promise<readonly string[]> {
  const installed = await installedOn(host);
  return names.filter(name => installed.get(name)?.state !== 'installed');
}

/** Translates the names of the cluster's list, which are those of Debian 13. */
export async function namesOn(host: Host, names: readonly string[]): Promise<readonly string[]> {
  const installed = await installedOn(host);
  // Such a machine is never the controller of a cluster with accounting.
  const skipsAccounting = hasMysql(installed) && accountingPackages.every(each => names.includes(each));
  const wanted = names.filter(name => !(skipsAccounting && accountingPackages.includes(name)));
  return localNames(wanted, await systemOf(host), installed.has('clusteros-slurm'));
}

/** A driver recommends a whole desktop. */
const flagsFor = (isDriver: boolean) => (isDriver ? ['--no-install-recommends'] : []);

/**
 * Simulates the installation of missing packages.
 * @param isDriver set for the first driver of a machine, which no job can be using
 * @throws ServiceError `not-allowed`, or that of apt
 */
export async function planInstall(
  host: Host,
  names: readonly string[],
  isDriver = false,
): Promise<readonly Change[]> {
  const changes = await simulate(host, 'install', ...flagsFor(isDriver), ...names);
  const installed = await installedOn(host);
  const alias = names.find(name => !installed.has(name) && !changes.some(each => each.name === name));
  const objection = alias ? problemText('virtual-package', { name: alias }) : objectionTo(changes, isDriver);
  if (objection !== undefined)
    throw new ServiceError(newProblem('not-allowed', { objection }), { isPermanent: true });
  return changes;
}

/** `listed`: the packages that ClusterOS installed because they were on the list. `all`: these, and what apt installed with them. */
export const ownedShape = z.object({ listed: z.array(z.string()), all: z.array(z.string()) });
type Owned = z.infer<typeof ownedShape>;

export class Installer {
  readonly #host: Host;
  readonly #ownedFile: string;
  readonly #branches: ReadonlyMap<string, string>;
  readonly #onProgress: (text: string) => void;

  /** @param branches for a package that must match the other members', the start of its version, such as `1.36.` */
  constructor(
    host: Host,
    ownedFile: string,
    onProgress: (text: string) => void,
    branches: Readonly<Record<string, string>> = {},
  ) {
    this.#branches = new Map(Object.entries(branches));
    this.#host = host;
    this.#ownedFile = ownedFile;
    this.#onProgress = onProgress;
  }

  /** The packages that ClusterOS has installed on purpose. */
  async listed(): Promise<readonly string[]> {
    return (await this.#owned()).listed;
  }

  /** The same, with what apt has installed for them. */
  async all(): Promise<readonly string[]> {
    return (await this.#owned()).all;
  }

  /**
   * Installs the packages, and removes what is no longer wanted. Resolves with one message for each problem.
   * @param drivers packages for the GPUs, each of which needs those before it
   */
  async match(packages: readonly string[], drivers: readonly string[] = []): Promise<readonly string[]> {
    const wanted = [...new Set([...(await namesOn(this.#host, packages)), ...drivers])];
    const host = this.#host;
    const unwanted = (await this.#owned()).listed.filter(name => !wanted.includes(name));
    if (unwanted.length === 0 && (await missingOn(host, wanted)).length === 0) return [];
    const problems: string[] = [];
    const noted = (what: string) => (error: unknown) => void problems.push(`${what}: ${messageOf(error)}`);
    this.#onProgress('updating the package lists');
    const stale = await refresh(host);
    await this.#undoingFailure(() => finishInterrupted(host)).catch(
      noted('cannot finish an earlier installation'),
    );
    if (unwanted.length > 0)
      await this.#remove(unwanted, wanted).catch(noted(`cannot remove ${unwanted.join(', ')}`));
    // One at a time, so that a broken package does not keep the others away.
    for (const name of await missingOn(host, wanted)) {
      const error = await this.#install(name, drivers.includes(name)).catch(serviceErrorFrom);
      if (!error) continue;
      noted(`cannot install ${name}`)(error.reason === 'unknown-package' && stale ? stale : error);
      if (error.reason === 'apt-locked' || drivers.includes(name)) break;
    }
    return problems;
  }

  async #install(name: string, isDriver: boolean): Promise<undefined> {
    const host = this.#host;
    this.#onProgress(`installing ${name}`);
    const changes = await planInstall(host, [name], isDriver);
    await requireRoom(host, changes);
    const branch = this.#branches.get(name);
    const version = branch && (await newestOffer(host, name, branch));
    const before = await this.#owned();
    const added = changes.filter(({ from }) => from === '').map(each => each.name);
    // Save first, because the power may fail while apt runs.
    await this.#save({ listed: [...before.listed, name], all: [...before.all, ...added] });
    try {
      await this.#undoingFailure(() =>
        change(host, [
          ...aptGet,
          'install',
          '--no-remove',
          '--no-upgrade',
          ...flagsFor(isDriver),
          '-oAPT::Keep-Downloaded-Packages=false',
          version ? `${name}=${version}` : name,
        ]),
      );
    } finally {
      await this.#forgetAbsent([]);
    }
  }

  /**
   * Removes our packages whose first installation has failed, because they would make every later apt command on this machine fail. What has
   * ever worked, or what the cluster runs on, stays for the next attempt. dpkg itself keeps what those depend on.
   */
  async #undoingFailure(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!['package-broken', 'apt-no-space'].includes(serviceErrorFrom(error).reason)) throw error;
      const installed = await installedOn(this.#host);
      const broken = (await this.#owned()).all.filter(
        name => installed.get(name)?.hasWorked === false && !partOf(name),
      );
      if (broken.length > 0)
        await change(this.#host, [
          ...unattended,
          'dpkg',
          '--remove',
          '--force-remove-reinstreq',
          ...broken,
        ]).catch(failure => {
          throw new Error(`${messageOf(error)}; ${messageOf(failure)}`);
        });
      throw error;
    }
  }

  /** Leaves the choice to apt, so a package stays while another one needs it. The cluster's own software always stays. */
  async #remove(unwanted: readonly string[], wanted: readonly string[]): Promise<void> {
    const host = this.#host;
    this.#onProgress(`removing ${unwanted.join(', ')}`);
    const { listed, all } = await this.#owned();
    const installed = await installedOn(host);
    const ours = all.filter(name => installed.has(name));
    const marks = {
      auto: ours.filter(name => unwanted.includes(name)),
      manual: ours.filter(name => wanted.includes(name) || partOf(name)),
    };
    await this.#save({ listed: [...listed, ...ours.filter(name => wanted.includes(name))], all });
    for (const [mark, names] of Object.entries(marks))
      if (names.length > 0) await change(host, ['apt-mark', mark, ...names]);
    const unused = (await simulate(host, 'autoremove'))
      .map(({ name }) => name)
      .filter(name => ours.includes(name));
    const foreign = (await simulate(host, 'remove', ...unused)).find(({ name }) => !unused.includes(name));
    if (foreign) throw new Error(problemText('autoremove-needed', { name: foreign.name }));
    if (unused.length > 0) await change(host, [...aptGet, 'remove', ...unused]);
    await this.#forgetAbsent(unwanted);
  }

  async #forgetAbsent(unlisted: readonly string[]): Promise<void> {
    const { listed, all } = await this.#owned();
    const installed = await installedOn(this.#host);
    await this.#save({
      listed: listed.filter(name => !unlisted.includes(name)),
      all: all.filter(name => installed.has(name)),
    });
  }

  async #owned(): Promise<Owned> {
    const file = this.#ownedFile;
    const text = await textOf(this.#host, file);
    if (text === undefined) return { listed: [], all: [] };
    return parseStored(ownedShape, text, file, newProblem('package-record-damaged', { file }));
  }

  #save({ listed, all }: Owned): Promise<void> {
    const text = JSON.stringify({ listed: [...new Set(listed)], all: [...new Set(all)] });
    return this.#host.writeFile(this.#ownedFile, text, { mode: 0o600 });
  }
}
