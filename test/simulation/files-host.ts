// A simulated machine that mounts /cluster and runs tasks. A home is one name, which is either on a machine's disk or in a storage.

import { homeMountUnit, homeUnit } from '../../src/host/home-mount.ts';
import type { Outcome, RunOptions } from '../../src/host/host.ts';
import { objectsInBackup } from '../../src/model/backup.ts';
import { homesFolder } from '../../src/model/home.ts';
import { type InputOf, pendingSuffix, type TaskKind, taskFiles } from '../../src/model/tasks.ts';
import { FleetHost, type Happenings } from './fleet-host.ts';

export interface Surroundings extends Happenings {
  /** The homes in an NFS export. */
  homesIn(storage: string): Set<string>;
  /** The cluster's settings, as a backup has them. */
  savedState(): string;
}

/** The homes are named after their UIDs. */
export const homes = ['u20000', 'u20001', 'u20002'];
export const backupId = 'abcdef01';
const homeMovesInMs = 8000;
const briefMs = 300;
const longMs = 12_000;

const restored = {
  backup: backupId,
  atMs: 0,
  isResumed: false,
  files: 1,
  bytes: 1,
  roomBytes: 9,
  kept: 0,
  blocked: [],
  denied: 0,
};
/** How long each task takes, and its result. */
const outcomes: Partial<Record<TaskKind, readonly [number, unknown]>> = {
  'create-folders': [briefMs, { problems: [] }],
  'try-mount': [briefMs, null],
  survey: [briefMs, { files: 1, bytes: 1, isComplete: true, tooLong: [] }],
  room: [briefMs, 2 ** 30],
  extract: [briefMs, true],
  list: [
    briefMs,
    [{ id: backupId, atMs: 0, bytes: 1, cluster: 'lost', hasHomes: true, isOwn: false, isPartial: false }],
  ],
  backup: [longMs, { backup: backupId, files: 1, bytes: 1, omitted: [] }],
  check: [longMs, { files: 1 }],
  prune: [longMs, null],
  restore: [longMs, restored],
};

export class FilesHost extends FleetHost {
  /** The export at /cluster; undefined if none is mounted. */
  mounted: string | undefined;
  /** The storage to which no file can be written. */
  fullStorage: string | undefined;
  /** The tasks that run, by their unit. */
  readonly tasks = new Map<string, { readonly kind: TaskKind }>();
  readonly #surroundings: Surroundings;

  constructor(surroundings: Surroundings) {
    super(surroundings);
    this.#surroundings = surroundings;
    for (const name of ['mount.nfs', 'restic']) this.programs.set(name, () => ({}));
    this.programs.set('stat', args => ({
      stdout: args.includes('--file-system')
        ? '9 9 10 4096'
        : args
            .filter(each => each.startsWith('/'))
            .map(statOf)
            .join(''),
    }));
  }

  /** The homes in this machine's own /cluster. */
  get ownHomes(): readonly string[] {
    return homes.filter(name => this.files.has(`${homesFolder}/${name}/file`));
  }

  override async run(
    program: string,
    args: readonly string[],
    options?: Partial<RunOptions>,
  ): Promise<Outcome> {
    const done = (stdout = '') => ({ exitCode: 0, stdout, stderr: '' });
    const [verb, last = ''] = [args[0], args.at(-1)];
    this.commands.length = 0;
    // No process works in /cluster.
    if (program === 'find' && verb === '/proc') return done();
    if (program === 'systemd-run' && args.at(-3) === 'task') {
      this.#start(
        args.find(each => each.startsWith('--unit='))?.slice(7) ?? '',
        args.at(-2) as TaskKind,
        last,
      );
      return done();
    }
    if (program === 'systemctl' && last.startsWith('clusteros-task-')) {
      if (verb === 'stop') this.tasks.delete(last);
      return done(this.tasks.has(last) ? 'active' : 'inactive');
    }
    if (program !== 'systemctl' || last !== homeUnit) return super.run(program, args, options);
    if (verb === 'start' || verb === 'stop')
      this.#mount(verb === 'start' ? /^What=(.*)$/m.exec(this.text(homeMountUnit))?.[1] : undefined);
    return done('UnitFileState=enabled\nNeedDaemonReload=no\n');
  }

  override reboot(): void {
    super.reboot();
    this.tasks.clear();
    this.#mount(undefined);
  }

  #mount(storage: string | undefined): void {
    this.mounted = storage;
    this.put('/proc/self/mounts', storage ? `${storage} /cluster nfs4 rw 0 0\n` : '');
  }

  #start(unit: string, kind: TaskKind, folder: string): void {
    const task = { kind };
    const input = JSON.parse(this.text(`${folder}/${taskFiles.input}`));
    this.tasks.set(unit, task);
    const later = (delayMs: number, run: () => void) =>
      this.#surroundings.after(delayMs, () => this.tasks.get(unit) === task && run());
    const end = (status: object) => {
      this.put(`${folder}/${taskFiles.status}`, JSON.stringify(status));
      this.tasks.delete(unit);
    };
    const [durationMs = 0, usual] = outcomes[kind] ?? [];
    // The lost cluster had no Kubernetes.
    const result = kind === 'extract' && input.file === objectsInBackup ? false : usual;
    if (kind === 'extract') this.put(input.target, this.#surroundings.savedState());
    if (kind === 'move') this.#move(input, later, end);
    else later(durationMs, () => end({ state: 'done', text: '', result }));
  }

  /** Like the real task, this lists the homes once, and keeps the mounts that it began with. */
  #move(
    { source }: InputOf<'move'>,
    later: (delayMs: number, run: () => void) => void,
    end: (status: object) => void,
  ) {
    const { homesIn } = this.#surroundings;
    const target = this.mounted;
    const isLocal = typeof source === 'string';
    const left = isLocal
      ? homes.filter(name => this.files.has(`${source}/home/${name}/file`))
      : [...homesIn(source.what)];
    const next = () => {
      const name = left.shift();
      if (target === undefined || target === this.fullStorage)
        return end({ state: 'failed', text: 'No space left on device' });
      if (name === undefined) {
        if (isLocal) void this.rename(source, source.slice(0, -pendingSuffix.length));
        return end({ state: 'done', text: '', result: { conflicts: 0, keptIn: '', skipped: [] } });
      }
      homesIn(target).add(name);
      if (!isLocal) homesIn(source.what).delete(name);
      later(homeMovesInMs, next);
    };
    later(homeMovesInMs, next);
  }
}

function statOf(path: string): string {
  const uid = /\/u(\d+)$/.exec(path)?.[1] ?? 0;
  return `${uid} ${uid} 41ed 1 2.3 ${path}\0`;
}
