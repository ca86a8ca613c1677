// The mount point of a data folder on this member. It is an automount point whose mount waits for a gate, and only the agent opens that.
// So from the boot on, a program that comes while the folder is away waits for it, and never finds an empty folder.
import { confMark, isGenerated, keepFiles, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, mountTimeoutMs } from '../../host/limits.ts';
import { deviceNumberAt, mountAt, readMountedTrees, readMounts, userOf } from '../../host/mounts.ts';
import { entriesAt, rootFolderProblem } from '../../host/owners.ts';
import {
  detachMount,
  failureUnconfined,
  keepUnits,
  removeMountPoint,
  systemctl,
} from '../../host/systemd.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { pathOf } from '../../model/data.ts';
import { dataFolder } from '../../model/folders.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError, unexpected } from '../../model/service-error.ts';
import type { Mountable } from '../../model/tasks.ts';
import { type Definition, definitionFrom } from './definition.ts';

const unitFolder = '/etc/systemd/system';
/** See systemd.unit(5), "String escaping". A name has no other character that needs it. */
const escaped = (name: string) => name.replaceAll('-', '\\x2d');
const unitPrefix = `${escaped(dataFolder.slice(1))}-`;
const definitionMark = '# For ';
/** In one pass. */
const coversMax = 5;

const inUse = (path: string) => new ServiceError(newProblem('data-path-in-use', { path }));

/** A container sees a folder that is added after its start only if this one has existed then. The lab's own stays as it is. */
export async function ensureDataFolder(host: Host): Promise<void> {
  const exists = (await host.listFolder('/')).includes(dataFolder.slice(1));
  if (!exists) await host.ensureFolder(dataFolder, { mode: 0o755 });
}

/** What this member has mount points for. */
export async function presentDefinitions(host: Host): Promise<readonly Definition[]> {
  const names = (await host.listFolder(unitFolder)).filter(
    name => name.startsWith(unitPrefix) && name.endsWith('.mount'),
  );
  const texts = await Promise.all(names.map(name => textOrEmpty(host, `${unitFolder}/${name}`)));
  return texts.flatMap(text => {
    const [first, second = ''] = text.split('\n');
    return (first === confMark && definitionFrom(second.slice(definitionMark.length))) || [];
  });
}

export class MountPoint {
  readonly path: string;
  readonly #host: Host;
  readonly #definition: Definition;
  readonly #mount: string;
  readonly #automount: string;
  readonly #gate: string;

  constructor(host: Host, definition: Definition) {
    this.path = pathOf(definition);
    this.#host = host;
    this.#definition = definition;
    this.#mount = `${unitPrefix}${escaped(definition.name)}.mount`;
    this.#automount = `${unitPrefix}${escaped(definition.name)}.automount`;
    this.#gate = `clusteros-data-gate-${definition.name}.service`;
  }

  async isMounted(): Promise<boolean> {
    return (await deviceNumberAt(this.#host, this.path)) !== undefined;
  }

  /** Whether it shows a disk of this member without NFS. */
  async isBound(): Promise<boolean> {
    const trees = await readMountedTrees(this.#host);
    const own = trees.filter(each => each.folder === this.path && userOf(each) === undefined);
    return own.some(({ type }) => type !== 'autofs' && !type.startsWith('nfs'));
  }

  /** Whoever may write to the top of the folder can mount something on it with FUSE, which would hide it from everybody. */
  async uncover(): Promise<void> {
    const trees = await readMountedTrees(this.#host);
    const covers = trees.filter(each => each.folder === this.path && userOf(each) !== undefined);
    for (const _cover of covers.slice(0, coversMax)) await detachMount(this.#host, this.path, false);
  }

  /** From now on, programs that use the folder wait. @throws ServiceError */
  async prepare(mountable: Mountable): Promise<void> {
    const host = this.#host;
    if (!(await isGenerated(host, `${unitFolder}/${this.#mount}`))) await this.#refuseForeign();
    const hasChanged = await keepFiles(host, this.#unitTexts(mountable));
    // Enabling a unit also makes systemd read the files again.
    if (!(await mountAt(host, this.path))) await systemctl(host, 'enable', '--now', this.#automount);
    else if (hasChanged) await systemctl(host, 'enable', this.#automount);
  }

  /** Mounts the folder. If that fails, the waiting programs get an error, so call this only if it has just been seen to work. @throws ServiceError */
  async open(): Promise<void> {
    const host = this.#host;
    await systemctl(host, 'start', '--no-block', this.#mount);
    const isOpen = await waitUntil(host, { timeoutMs: mountTimeoutMs, pollMs: 500 }, async () => {
      if (await this.isMounted()) return true;
      // This fails until the gate has started, and once it has ended.
      await host.run('systemctl', ['kill', '--signal=USR1', this.#gate], { timeoutMs: commandTimeoutMs });
      return false;
    });
    if (!isOpen)
      throw new ServiceError(
        newProblem('data-unit-failed', { what: 'it was not mounted', unit: this.#mount }),
      );
  }

  /** Programs keep the files that they have open, and all others wait. @param isForced fails the waiting requests @throws ServiceError */
  async close(isForced = false): Promise<void> {
    if (!(await this.isMounted())) return;
    await this.uncover();
    await detachMount(this.#host, this.path, isForced);
    if (await this.isMounted()) throw unexpected(`${this.path} is still mounted`);
  }

  /** Does nothing while a program has something open in the folder. */
  async closeIfIdle(): Promise<void> {
    const command = ['umount', '--internal-only', '--no-canonicalize', this.path];
    await failureUnconfined(this.#host, command, mountTimeoutMs / 1000);
  }

  /** Call {@link close} first, or systemd itself may wait for a server. The waiting programs get an error. @throws ServiceError */
  async remove(): Promise<void> {
    const host = this.#host;
    const files = Object.keys(this.#unitTexts({ what: '', type: '', options: [] }));
    if (await isGenerated(host, `${unitFolder}/${this.#automount}`)) {
      await systemctl(host, 'disable', this.#automount);
      await systemctl(host, 'stop', this.#automount, this.#gate);
    }
    await removeMountPoint(host, this.path);
    await keepUnits(host, Object.fromEntries(files.toReversed().map(file => [file, undefined])));
    // A gate that was stopped counts as failed.
    await host.run('systemctl', ['reset-failed', this.#gate, this.#mount], { timeoutMs: commandTimeoutMs });
  }

  /** @throws ServiceError if a mount would hide something of this machine, or if a user could redirect it */
  async #refuseForeign(): Promise<void> {
    const host = this.#host;
    const mounted = (await readMounts(host)).find(({ folder }) => [dataFolder, this.path].includes(folder));
    if (mounted) throw inUse(mounted.folder);
    const ofParent = await rootFolderProblem(host, dataFolder);
    if (ofParent) throw new ServiceError(ofParent);
    if ((await host.listFolder(unitFolder)).includes(this.#mount)) throw inUse(this.path);
    const entry = (await entriesAt(host, [this.path])).get(this.path);
    if (!entry) return;
    const isEmptyFolder =
      entry.isFolder && entry.uid === 0 && (await host.listFolder(this.path)).length === 0;
    if (!isEmptyFolder) throw inUse(this.path);
  }

  /**
   * No unit is ordered after these, so a boot never waits. A shutdown leaves them running, because a job would otherwise fail before SLURM
   * has requeued it. release.sh takes care of the mount then.
   */
  #unitTexts({ what, type, options }: Mountable): Readonly<Record<string, string>> {
    return {
      [`${unitFolder}/${this.#mount}`]: `${confMark}
${definitionMark}${JSON.stringify(this.#definition)}
[Unit]
Description=Data folder ${this.path}
DefaultDependencies=no
StartLimitIntervalSec=0
Requires=${this.#gate}
After=${this.#gate}

[Mount]
What=${what}
Where=${this.path}
Type=${type}
Options=${options.join(',')}
LazyUnmount=yes
TimeoutSec=${mountTimeoutMs / 1000}
`,
      [`${unitFolder}/${this.#gate}`]: `${confMark}
[Unit]
Description=Wait until ${this.path} is available
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=sleep infinity
SuccessExitStatus=SIGUSR1
`,
      [`${unitFolder}/${this.#automount}`]: `${confMark}
[Unit]
Description=Mount point of the data folder ${this.path}
DefaultDependencies=no
After=local-fs.target
Before=basic.target

[Automount]
Where=${this.path}

[Install]
WantedBy=basic.target
`,
    };
  }
}
