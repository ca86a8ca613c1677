// Gives each user a folder on this machine's own disk, points the TMPDIR of logins there, and makes room when it is needed.

import { z } from 'zod';
import { confMark, keepFiles, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { describeMount, readMounts } from '../../host/mounts.ts';
import { belongsTo, type Entry, entriesAt } from '../../host/owners.ts';
import { hasNoProcess } from '../../host/pgrep.ts';
import { mountedVolume, type Scratch, scratchOf } from '../../host/scratch.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { Task } from '../../host/tasks.ts';
import { modulesFolder } from '../../model/folders.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { loginTmpName, scratchFolder, scratchReadyFile } from '../../model/scratch.ts';
import { parseStored } from '../../model/stored.ts';
import type { InputOf } from '../../model/tasks.ts';
import type { User } from '../../model/users.ts';
import { setFormerScratchAside } from './former-scratch.ts';
import {
  isAtLimit,
  isNearlyFull,
  keepLimitsOn,
  limitFor,
  neededBytes,
  subvolumesOn,
} from './scratch-limits.ts';

/** Longest time for cleaning all folders. */
const cleanTimeoutS = 3 * 3600;

const profile = withVariables(
  readScript(new URL('./profile.sh', import.meta.url)),
  {
    clusteros_scratch: scratchFolder,
    clusteros_ready: scratchReadyFile,
    clusteros_tmp: loginTmpName,
    clusteros_modules: modulesFolder,
  },
  confMark,
);

export const keepProfile = (host: Host, isWanted: boolean) =>
  keepFiles(host, { '/etc/profile.d/clusteros.sh': isWanted ? profile : undefined });

/** Like `entriesAt`, but a folder on which its user has mounted something that root cannot read is `null`. */
async function foldersAt(host: Host, paths: readonly string[]): Promise<ReadonlyMap<string, Entry | null>> {
  return await entriesAt(host, paths).catch(async () => {
    if (paths.length === 1) return new Map(paths.map(path => [path, null]));
    const each = await Promise.all(paths.map(path => foldersAt(host, [path])));
    return new Map(each.flatMap(map => [...map]));
  });
}

const mountPoints = async (host: Host) => (await readMounts(host)).map(({ folder }) => folder);

/** A subvolume has a device number of its own, and Apptainer refuses to build an image in a folder whose device is not that of a mount. */
async function mountOnThemselves(host: Host, folders: readonly string[]): Promise<void> {
  const present = await mountPoints(host);
  for (const folder of folders)
    if (!present.includes(folder)) await runUnconfined(host, ['mount', '--bind', folder, folder]);
}

const folderOf = (name: string) => `${scratchFolder}/${name}`;
export const createdShape = z.record(z.string(), z.string());

export class ScratchFolders {
  /** Has the identity of each folder that ClusterOS has created, by name. No other is ever cleaned. */
  readonly #createdFile: string;

  constructor(dataDir: string) {
    this.#createdFile = `${dataDir}/scratch.json`;
  }

  /** Returns a text that changes when `keep` has work to do, or something new to report. */
  async watch(host: Host): Promise<string> {
    const volume = await mountedVolume(host);
    const all = volume ? await subvolumesOn(host, volume) : [];
    const size = volume ? await host.sizeOf(scratchFolder) : undefined;
    const space = size && { bytes: size.bytes, roomBytes: (await host.roomIn(scratchFolder)) ?? 0 };
    const limits = space && [
      isNearlyFull(space),
      ...all.map(each => [limitFor(each, all, space), isAtLimit(each), each.isMiscounted]),
    ];
    return `${volume} ${await textOf(host, scratchReadyFile)} ${limits}`;
  }

  /** Gives each user her folder and her limit. @throws Error if somebody cannot use the scratch space */
  async keep(host: Host, users: readonly User[], nowMs: number): Promise<void> {
    const scratch = await scratchOf(host).ensure(nowMs);
    const created = await this.#created(host);
    await setFormerScratchAside(host, users, [...created.keys()]);
    const entries = await foldersAt(
      host,
      users.map(({ name }) => folderOf(name)),
    );
    const foreign: User[] = [];
    for (const user of users) {
      const entry = entries.get(folderOf(user.name));
      if (entry === null || (entry && belongsTo(entry, user.uid))) continue;
      if (entry && !created.has(user.name)) foreign.push(user);
      else await this.#create(host, scratch, user, entry);
    }
    if (scratch.volume)
      await mountOnThemselves(
        host,
        users.filter(each => !foreign.includes(each)).map(({ name }) => folderOf(name)),
      );
    const shortage = scratch.volume ? await keepLimitsOn(host, scratch.volume, scratch) : undefined;
    await keepProfile(host, users.length > 0);
    if (foreign.length > 0)
      throw new Error(
        problemText('scratch-foreign', { paths: foreign.map(({ name }) => folderOf(name)).join(', ') }),
      );
    if (shortage !== undefined) throw new Error(shortage);
  }

  /** @param former the folder of a removed user who had the same name */
  async #create(host: Host, scratch: Scratch, { name, uid }: User, former: Entry | undefined): Promise<void> {
    const run = (...command: readonly string[]) => runUnconfined(host, command);
    const rename = (from: string, to: string) =>
      run('mv', '--no-target-directory', folderOf(from), folderOf(to));
    const aside = former ? [`${name}~${former.uid}`] : [];
    if (former && (await mountPoints(host)).includes(folderOf(name)))
      await run('umount', '--lazy', folderOf(name));
    for (const each of aside) await rename(name, each);
    // A crash must not leave a folder of root under the user's name.
    const unfinished = `${name}~new`;
    if (scratch.volume && !(await host.listFolder(scratchFolder)).includes(unfinished))
      await run('btrfs', 'subvolume', 'create', folderOf(unfinished));
    await run(
      'install',
      '--directory',
      '--mode=700',
      `--owner=${uid}`,
      `--group=${uid}`,
      folderOf(unfinished),
    );
    await rename(unfinished, name);
    const entries = await entriesAt(host, [name, ...aside].map(folderOf));
    const added = [name, ...aside].map(each => [each, entries.get(folderOf(each))?.identity ?? '']);
    const all = { ...(await this.#recorded(host)), ...Object.fromEntries(added) };
    await host.writeFile(this.#createdFile, JSON.stringify(all), { mode: 0o600 });
  }

  async #recorded(host: Host): Promise<Readonly<Record<string, string>>> {
    return parseStored(createdShape, (await textOf(host, this.#createdFile)) ?? '{}', this.#createdFile);
  }

  /** The folders that ClusterOS has created, by name. */
  async #created(host: Host): Promise<ReadonlyMap<string, Entry>> {
    const recorded = await this.#recorded(host);
    const names = Object.keys(recorded);
    const entries = await foldersAt(host, names.map(folderOf));
    return new Map(
      names.flatMap(name => {
        const entry = entries.get(folderOf(name));
        return entry && entry.identity === recorded[name] ? [[name, entry]] : [];
      }),
    );
  }

  /** Cleans the folders, also those of removed users. @param wallMs from `Context.trustedMs` @throws ServiceError */
  async clean(host: Host, neededBytes: number, wallMs: number): Promise<void> {
    const isLocal = !(await isRemote(host));
    const folders: InputOf<'clean-scratch'>['folders'][number][] = [];
    for (const [name, { uid }] of await this.#created(host)) {
      // On a file server, the user's jobs on other members use the folder too.
      const isIdle = isLocal && (await hasNoProcess(host, '--uid', String(uid)));
      if (uid !== 0) folders.push({ path: folderOf(name), uid, isIdle });
    }
    const input = async () => ({ folders, nowMs: Math.round(wallMs), neededBytes });
    if (folders.length > 0)
      await new Task(host, 'clean-scratch').ensure(String(wallMs), input, { runtimeMaxS: cleanTimeoutS });
  }
}

/** How much room the cleaning must make now. */
export const neededBytesOn = async (host: Host, scratch: Scratch): Promise<number> =>
  neededBytes(scratch.volume ? await subvolumesOn(host, scratch.volume) : [], scratch);

async function isRemote(host: Host): Promise<boolean> {
  const [source] = await describeMount(host, `${scratchFolder}/`, ['SOURCE']);
  return !source?.startsWith('/dev/');
}
