// A simulated machine with apt and systemd, as far as upgrades and reboots use them.
import { MemoryHost, type Program } from '../unit/host/memory-host.ts';

export interface Happenings {
  /** apt has begun to replace packages. The host calls `finish` once it has ended, unless the power fails first. */
  install(finish: () => void, isFirstAttempt: boolean): void;
  reboot(): void;
  after(delayMs: number, run: () => void): void;
}

const folder = '/var/lib/clusteros/upgrade';

export class FleetHost extends MemoryHost {
  readonly versions = new Map([
    ['library', '1'],
    ['grub-pc', '1'],
  ]);
  /** Set if the new library makes a health check fail. */
  isAllergic = false;
  /** The virtual time at which the job on this machine ends. */
  jobUntilMs = 0;
  readonly #happenings: Happenings;
  #isInstalling = false;

  constructor(happenings: Happenings) {
    super();
    this.#happenings = happenings;
    this.put('/etc/os-release', 'ID=debian\nVERSION_ID="13"\n');
    const each = (names: Iterable<string>, line: (name: string) => string) => ({
      stdout: [...names].map(name => `${line(name)}\n`).join(''),
    });
    const programs: Readonly<Record<string, Program>> = {
      dpkg: ([verb]) => (verb === '--print-architecture' ? { stdout: 'amd64\n' } : { exitCode: 1 }),
      'dpkg-query': () =>
        each(this.versions.keys(), name => `${name} ${this.versions.get(name)} installed install `),
      'apt-cache': ([verb, ...names]) =>
        each(verb === 'madison' ? names : [], name => `${name} | 2 | mirror Packages`),
      'apt-get': args =>
        each(
          args.includes('--simulate') ? targetsIn(args.join(' ')) : [],
          name => `Inst ${name} [1] (2 Debian [all])`,
        ),
      rm: () => this.#delete(),
      find: () => this.#delete('token'),
      systemctl: args => this.#systemctl(args),
      'systemd-run': args => (args.at(-1) === `${folder}/install` ? this.#install() : {}),
    };
    for (const [name, program] of Object.entries(programs)) this.programs.set(name, program);
  }

  override pause(durationMs = 0): Promise<void> {
    return new Promise(resolve => this.#happenings.after(durationMs, resolve));
  }

  override reboot(): void {
    super.reboot();
    this.#isInstalling = false;
    this.jobUntilMs = 0;
  }

  #delete(kept = '') {
    for (const path of this.files.keys())
      if (path.startsWith(`${folder}/`) && path !== `${folder}/${kept}`) this.files.delete(path);
    this.folders.delete(folder);
    return {};
  }

  #systemctl(args: readonly string[]) {
    if (args.includes('reboot.target')) this.#happenings.reboot();
    if (args.join(' ') === 'start clusteros-rollback.service') this.put(`${folder}/rolled-back`, '0');
    return { stdout: args.includes('clusteros-apt.service') && this.#isInstalling ? 'active' : 'inactive' };
  }

  #install() {
    this.#isInstalling = true;
    this.#happenings.install(
      () => {
        for (const name of targetsIn(this.text(`${folder}/install`))) this.versions.set(name, '2');
        this.put(`${folder}/result`, '0');
        this.#isInstalling = false;
      },
      this.text(`${folder}/attempts`) === '1',
    );
    return {};
  }
}

const targetsIn = (text: string) => [...text.matchAll(/(library|grub-pc)=2/g)].map(([, name = '']) => name);
