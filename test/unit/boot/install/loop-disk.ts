// A loop device as the target disk, and a small system to install on it. The installer accepts only the loop device that is set in the
// test mode environment variable, so the tests cannot change any other disk.
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  closeSync,
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { testModeVariable } from '../../../../src/boot/install/inspect.ts';
import { type WatchedFolder, watchedFolder } from '../../../harness/image/janitor.ts';
import { missingFor } from '../../../harness/lab/requirements.ts';
import { waitFor } from '../../../harness/wait-for.ts';
import { holdScript, stepPrograms } from './hold-at.ts';

const installer = new URL('../../../../bin/cluster-os-install', import.meta.url).pathname;
export const canary = 'canary-of-the-cluster-key';

const programs: Readonly<Record<string, string>> = {
  losetup: 'mount',
  partx: 'util-linux',
  blkid: 'util-linux',
  sfdisk: 'fdisk',
  sgdisk: 'gdisk',
  rsync: 'rsync',
  mke2fs: 'e2fsprogs',
  'mkfs.vfat': 'dosfstools',
  setpriv: 'util-linux',
  script: 'bsdutils',
};

/** Returns why tests with a loop device must be skipped on this machine; undefined if they can run. */
export function missingForLoop(): string | undefined {
  const missing = missingFor(programs);
  if (missing !== undefined) return missing;
  const { status, stderr } = spawnSync('losetup', ['--find'], { encoding: 'utf8' });
  return status === 0 ? undefined : `needs a loop device (${stderr.trim()})`;
}

export interface Run {
  readonly exitCode: number | null;
  readonly output: string;
}

export interface AnswerOptions {
  readonly program?: string;
  readonly args?: readonly string[];
  readonly meanwhile?: () => void;
}

export class LoopDisk {
  readonly path: string;
  readonly source: string;
  readonly #folder: WatchedFolder;

  constructor(sizeMib = 2048) {
    this.#folder = watchedFolder('clusteros-loop-');
    this.source = `${this.#folder.path}/system`;
    const file = `${this.#folder.path}/disk`;
    writeFileSync(file, '');
    truncateSync(file, sizeMib * 2 ** 20);
    makeSystem(this.source);
    this.path = execFileSync('losetup', ['--find', '--show', file], { encoding: 'utf8' }).trim();
  }

  get #environment(): NodeJS.ProcessEnv {
    return { ...process.env, [testModeVariable]: `${this.path}:${this.source}` };
  }

  get root(): string {
    return `${this.path}p3`;
  }

  /** Runs the program without a terminal, and waits until it ends. */
  async run(args: readonly string[], { inTestMode = true, program = installer } = {}): Promise<Run> {
    return await this.start(args, inTestMode, program).ended;
  }

  /** Runs the program in a terminal and types an answer to its question. @param meanwhile called before the answer is typed */
  async answer(
    typed: string,
    { program = installer, args = [], meanwhile = () => {} }: AnswerOptions = {},
  ): Promise<Run> {
    const command = [program, this.path, ...args].join(' ');
    const { ended, whenSaid, type } = this.start(['-qec', command, '/dev/null'], true, 'script');
    // Every yes-or-no question ends like this.
    whenSaid('? [y/N] ', () => {
      meanwhile();
      type(`${typed}\n`);
    });
    whenSaid('type the name of the disk', () => type(`${typed}\n`));
    const { exitCode, output } = await ended;
    return { exitCode, output: output.replaceAll('\r', '') };
  }

  /**
   * Runs the installer until the step that begins with `words`, and calls `work` while a program of this step is running. The installer does
   * not begin the next step before `work` has finished. `work` can end the installer with a signal.
   */
  async holdAt(
    words: string,
    work: (kill: (signal: NodeJS.Signals) => Promise<void>) => Promise<void>,
  ): Promise<Run> {
    const folder = `${this.#folder.path}/hold`;
    const [output, marker] = [`${folder}/output`, `${folder}/marker`];
    mkdirSync(folder);
    try {
      for (const name of stepPrograms)
        writeFileSync(`${folder}/${name}`, holdScript({ words, output, marker }), { mode: 0o755 });
      const file = openSync(output, 'a');
      const child = spawn(installer, [this.path, '--yes'], {
        env: { ...this.#environment, PATH: `${folder}:${process.env.PATH}` },
        stdio: ['ignore', file, file],
        detached: true,
      });
      closeSync(file);
      const ended = new Promise<number | null>(resolve => child.once('exit', resolve));
      const text = () => readFileSync(output, 'utf8');
      await waitFor(() => existsSync(marker) || child.exitCode !== null, {
        what: `"${words}"`,
        explain: text,
      });
      assert.ok(existsSync(marker), text());
      await work(async signal => {
        // The launcher replaces itself with the program, so this is the program's PID.
        child.kill(signal);
        await ended;
      });
      writeFileSync(`${marker}/go`, '');
      return { exitCode: await ended, output: text() };
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  /** Runs the installer, and sends it a signal in the step that begins with `words`. */
  async endAt(words: string, signal: NodeJS.Signals): Promise<Run> {
    return await this.holdAt(words, kill => kill(signal));
  }

  start(args: readonly string[], inTestMode: boolean, program = installer) {
    const child = spawn(program, args, {
      env: inTestMode ? this.#environment : process.env,
      stdio: ['pipe', 'pipe', 'pipe'],
      // Start a new process group, which does not receive signals from the terminal.
      detached: true,
    });
    let output = '';
    const waits: { words: string; then: () => void }[] = [];
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk: string) => {
        output += chunk;
        for (const wait of waits.splice(0)) {
          if (output.includes(wait.words)) wait.then();
          else waits.push(wait);
        }
      });
    const ended = new Promise<Run>(resolve => {
      child.on('close', exitCode => resolve({ exitCode, output }));
    });
    return {
      ended,
      whenSaid: (words: string, then: () => void) => waits.push({ words, then }),
      type: (text: string) => child.stdin.write(text),
    };
  }

  /** Mounts the new root file system, and passes the mount point to `work`. */
  look<T>(work: (root: string) => T): T {
    const point = `${this.#folder.path}/root`;
    mkdirSync(point, { recursive: true });
    execFileSync('mount', ['-o', 'ro', this.root, point]);
    try {
      return work(point);
    } finally {
      execFileSync('umount', [point]);
    }
  }

  /** Number of blocks that the backing file uses; 0 if nothing was written to the disk. */
  get writtenBlocks(): number {
    return statSync(`${this.#folder.path}/disk`).blocks;
  }

  /** Mounts the second partition and returns the mount point. */
  mountSecond(): string {
    const point = `${this.#folder.path}/second`;
    mkdirSync(point, { recursive: true });
    execFileSync('mount', [`${this.path}p2`, point]);
    return point;
  }

  /** Mounts the new root file system in a separate mount namespace. Resolves with a function that unmounts it. */
  async mountElsewhere(): Promise<() => void> {
    const point = `${this.#folder.path}/elsewhere`;
    mkdirSync(point);
    const command = `mount ${this.root} ${point} && echo mounted && cat`;
    const holder = spawn('unshare', ['--mount', 'sh', '-c', command], { stdio: ['pipe', 'pipe', 'inherit'] });
    assert.equal(String((await once(holder.stdout, 'data'))[0]), 'mounted\n');
    return () => holder.stdin.end();
  }

  remove(): void {
    spawnSync('partx', ['--delete', this.path]);
    spawnSync('losetup', ['--detach', this.path]);
    this.#folder.remove();
  }
}

/** Creates a small system to test the copy: with special permissions, owners and links, and with files that must not be copied. */
function makeSystem(root: string): void {
  const put = (path: string, text: string, mode = 0o644) => {
    mkdirSync(join(root, path, '..'), { recursive: true });
    writeFileSync(join(root, path), text);
    chmodSync(join(root, path), mode);
  };
  put('etc/clusteros/cluster.key', canary, 0o600);
  put('etc/clusteros/tailscale.env', `TAILSCALE_AUTHKEY=tskey-auth-${canary}\n`, 0o600);
  put('etc/clusteros/node.yaml', 'tags: {site: north}\n');
  chmodSync(join(root, 'etc/clusteros'), 0o750);
  put('root/.ssh/authorized_keys', 'ssh-ed25519 AAAA operator\n', 0o600);
  chmodSync(join(root, 'root/.ssh'), 0o700);
  put('etc/passwd', 'root:x:0:0::/root:/bin/sh\n');
  put('etc/machine-id', `${'a'.repeat(32)}\n`, 0o444);
  put('etc/ssh/ssh_host_ed25519_key', 'identity', 0o600);
  put('var/lib/clusteros/node.key', 'identity', 0o600);
  put('var/lib/tailscale/tailscaled.state', 'identity', 0o600);
  put('var/lib/systemd/random-seed', 'identity', 0o600);
  put('var/log/munge/munged.log', 'a line');
  chownSync(join(root, 'var/log/munge'), 1234, 1235);
  put('usr/bin/tool', 'a program', 0o4755);
  linkSync(join(root, 'usr/bin/tool'), join(root, 'usr/bin/same-tool'));
  symlinkSync('tool', join(root, 'usr/bin/link'));
  // A large file, so that the copy takes long enough to be interrupted.
  cpSync(process.execPath, join(root, 'usr/bin/node'));
}
