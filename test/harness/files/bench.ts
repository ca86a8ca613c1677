// Runs the agent's tasks with the real restic on folders of this computer, without a cluster.
import { spawn } from 'node:child_process';
import { createCipheriv, randomBytes, scryptSync } from 'node:crypto';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import nacl from 'tweetnacl';
import type { StatusOf } from '../../../src/host/tasks.ts';
import type { RestoreRequest } from '../../../src/model/restore-request.ts';
import {
  type Account,
  type Bound,
  type InputOf,
  type TaskKind,
  taskFiles,
} from '../../../src/model/tasks.ts';
import { labTree } from '../cluster/cluster.ts';
import { must } from '../command.ts';

let tasksStarted = 0;

const agent = new URL('../../../src/agent/main.ts', import.meta.url).pathname;
const crash = new URL('../fixtures/crash-at-call.ts', import.meta.url).pathname;
const password = 'password';

export const ada: Account = { uid: 20_000, gids: [20_000, 20_002] };
export const bob: Account = { uid: 20_001, gids: [20_001, 20_002] };

export interface Crash {
  /** The task kills itself before its nth call that changes a file. */
  readonly atCall?: number;
  /** The task and its programs are killed as soon as this returns true. */
  readonly when?: (elapsedMs: number) => boolean;
}

export class Bench implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'clusteros-files-'));
  /** Stands for /cluster. */
  readonly top = join(this.folder, 'cluster');
  readonly repository = { address: join(this.folder, 'repository'), password, environment: '', sshKey: '' };
  readonly #shared = { folder: this.top, isMount: false };
  readonly #env = {
    PATH: `${this.folder}/bin:${process.env.PATH}`,
    RESTIC_PASSWORD: password,
    RESTIC_REPOSITORY: this.repository.address,
  };

  constructor() {
    for (const each of ['bin', 'cluster/home', 'cluster/projects'])
      mkdirSync(join(this.folder, each), { recursive: true, mode: 0o755 });
    // Debian 12 has only restic 0.14.
    symlinkSync(join(labTree(), 'usr/bin/restic'), join(this.folder, 'bin/restic'));
    this.restic('init');
    this.#useCheapKey();
  }

  restic(...args: readonly string[]): string {
    return must('restic', ['--no-cache', ...args], { env: this.#env });
  }

  /** Runs a script as root in the folder that stands for /cluster. */
  shell(script: string): string {
    return must('bash', ['-ec', script], { cwd: this.top, env: this.#env });
  }

  async run<Kind extends TaskKind>(
    kind: Kind,
    input: InputOf<Kind>,
    { atCall, when }: Crash = {},
  ): Promise<StatusOf<Kind>> {
    const folder = join(this.folder, 'tasks', kind);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(join(folder, taskFiles.input), JSON.stringify(input));
    writeFileSync(join(folder, taskFiles.status), '{"state":"running"}');
    // Like a unit, the task has its own mounts, and all its processes end together. The cache of restic stays in the bench.
    const isolated = [
      '--mount',
      '--pid',
      '--fork',
      '--mount-proc',
      '--kill-child',
      'sh',
      '-c',
      // restic takes the lock of a killed task for a live one if the next task has the same PIDs.
      `mount -t tmpfs none /var/cache; echo ${1000 * (1 + (tasksStarted++ % 30))} >/proc/sys/kernel/ns_last_pid; "$@"; true`,
      'sh',
    ];
    const preload = atCall === undefined ? [] : ['--import', crash];
    const child = spawn('unshare', [...isolated, process.execPath, ...preload, agent, 'task', kind, folder], {
      env: { ...process.env, PATH: this.#env.PATH, CRASH_AT_CALL: String(atCall) },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const startMs = performance.now();
    const timer = setInterval(() => when?.(performance.now() - startMs) && child.kill('SIGKILL'), 1);
    child.stdout.resume();
    child.stderr.resume();
    await once(child, 'close');
    clearInterval(timer);
    return JSON.parse(readFileSync(join(folder, taskFiles.status), 'utf8'));
  }

  backUp(crash?: Crash, bound?: Bound) {
    const input = {
      repository: this.repository,
      cluster: 'lab',
      creates: false,
      source: this.#shared,
      skipped: ['.staging'],
      state: '{}',
      bound,
    };
    return this.run('backup', input, crash);
  }

  restore(account: Account | undefined, request: Partial<RestoreRequest> & { path: string }, crash?: Crash) {
    const defaults = { to: '', backup: '', overwrite: false, dryRun: false, isNewCluster: false };
    const owners = { '/cluster/home/ada': ada };
    return this.run(
      'restore',
      { ...defaults, ...this.reader(account), shared: this.#shared, owners, ...request },
      crash,
    );
  }

  prune(bound?: Bound) {
    return this.run('prune', {
      repository: this.repository,
      cluster: 'lab',
      shared: this.#shared,
      nowMs: Date.now(),
      restoring: [],
      bound,
    });
  }

  reader(account?: Account): InputOf<'list'> {
    return { repository: this.repository, account, clusters: ['lab'] };
  }

  /** restic spends half a second on its key at every start. The format is in its design document, "Keys, Encryption and MAC". */
  #useCheapKey(): void {
    const master = this.restic('cat', 'masterkey');
    const [salt, nonce, cost] = [randomBytes(64), randomBytes(16), { N: 16, r: 1, p: 1 }];
    const key = scryptSync(password, salt, 64, cost);
    const sealed = createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(master);
    const pad = createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce);
    const mac = new Uint8Array(16);
    const { lowlevel } = nacl as unknown as { lowlevel: { crypto_onetimeauth(...all: unknown[]): void } };
    lowlevel.crypto_onetimeauth(mac, 0, sealed, 0, sealed.length, Buffer.concat([key.subarray(48), pad]));
    const data = Buffer.concat([nonce, sealed, mac]).toString('base64');
    const text = JSON.stringify({ kdf: 'scrypt', ...cost, salt: salt.toString('base64'), data });
    const keys = join(this.repository.address, 'keys');
    for (const name of readdirSync(keys)) rmSync(join(keys, name));
    writeFileSync(join(keys, must('sha256sum', [], { input: text }).slice(0, 64)), text);
  }

  [Symbol.dispose](): void {
    must('rm', ['-rf', '--one-file-system', this.folder]);
  }
}
