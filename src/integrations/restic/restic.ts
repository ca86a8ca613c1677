// Runs restic in a systemd unit that outlives the agent. Root reads and writes users' files here, so it sees the home folders through a
// private mount with `nosymfollow` (mount(8)): the kernel follows no link in them, whenever a user creates it.

import { randomUUID } from 'node:crypto';
import { keepFiles, logEnd, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { isBusy, startTask } from '../../host/systemd.ts';
import { waitUntil } from '../../host/wait-until.ts';
import type { TaskStatus } from '../../model/backup.ts';
import { secretKeys, secretOf, settingsIn } from '../../model/backup.ts';
import { oneLine } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { storageFacts } from '../gluster/facts.ts';

/** Only root can enter this folder. */
export const workFolder = '/run/clusteros-backup';
/** The top of every snapshot. It contains `home` and `cluster.json`. */
export const topFolder = `${workFolder}/top`;

/** With a UID appended, this file has the path that is being restored. It is on the volume, because any storage member may continue. */
const unfinished = `${topFolder}/home/.unfinished-restore-`;

const scriptFor = (task: TaskKind) =>
  withVariables(readScript(new URL('./tasks.sh', import.meta.url)), {
    task,
    work: workFolder,
    top: topFolder,
    unfinished,
    copy_folder: storageFacts.copyFolder,
    metadata: storageFacts.metadataFolder,
    file_system: storageFacts.fileSystem,
    volume: storageFacts.volume,
    mount_options: storageFacts.rootMountOptions,
  });

export type TaskKind = 'backup' | 'list' | 'state' | 'restore';

/** One run of a script. Only one task with the same name runs at a time. */
export class Task {
  readonly #host: Host;
  readonly #unit: string;
  readonly #file: string;

  constructor(host: Host, name: string) {
    this.#host = host;
    this.#unit = `clusteros-restic-${name}.service`;
    this.#file = `${workFolder}/task-${name}`;
  }

  /** @throws Error if the task is running, or cannot start */
  async start(view: ClusterView, kind: TaskKind, ...args: readonly string[]): Promise<void> {
    const [host, file] = [this.#host, this.#file];
    if (await isBusy(host, this.#unit)) throw new Error(`another ${kind} is running: wait for it to end`);
    if (secretOf(view, 'password') === '')
      throw new Error('the password is missing: run "clusterctl backup set" with --password-file');
    await host.ensureFolder(workFolder, { mode: 0o700 });
    await this.forget();
    const inputs = Object.fromEntries(secretKeys.map(key => [`${workFolder}/${key}`, secretOf(view, key)]));
    await keepFiles(
      host,
      {
        ...inputs,
        [`${workFolder}/repository`]: settingsIn(view).repository,
        [`${file}.args`]: args.map(each => `${each}\0`).join(''),
        [file]: scriptFor(kind),
      },
      0o600,
    );
    const properties = [
      'PrivateMounts=yes',
      'Nice=10',
      'CPUWeight=20',
      'IOWeight=20',
      'RuntimeMaxSec=7d',
      `EnvironmentFile=${workFolder}/environment`,
      `StandardOutput=append:${file}.log`,
    ];
    await startTask(host, ['bash', file], { unit: this.#unit, properties });
  }

  async status(): Promise<TaskStatus> {
    const [host, file] = [this.#host, this.#file];
    if ((await textOf(host, file)) === undefined) return { state: 'none', text: '', answer: '' };
    const isRunning = await isBusy(host, this.#unit);
    const log = await logEnd(host, `${file}.log`);
    const last = (pattern: RegExp) => oneLine(log.match(pattern)?.at(-1) ?? '');
    if (isRunning)
      return { state: 'running', text: last(/^\[[\d:]+\] .*/gm) || 'opening the repository', answer: '' };
    if ((await textOf(host, `${file}.exit`)) === '0\n')
      return {
        state: 'done',
        text: last(/^(Summary: |processed \d).*/gm),
        answer: await textOrEmpty(host, `${file}.answer`),
      };
    const isFull = /no space left|quota exceeded|507 Insufficient/i.test(log);
    const why =
      last(/(?<=^ignoring error for ).*/gm).replaceAll(topFolder, '') ||
      last(/(?<=^Fatal: |"message":"Fatal: ).*/gm) ||
      `restic ended early: see the logs in ${workFolder}`;
    return { state: 'failed', text: isFull ? 'the target is full: free some space' : why, answer: '' };
  }

  /** Keeps the log of one earlier run. */
  async forget(): Promise<void> {
    for (const end of ['', '.exit', '.answer', '.args']) await this.#host.removeFile(`${this.#file}${end}`);
    await this.#host.rename(`${this.#file}.log`, `${workFolder}/last.log`);
  }
}

/** Runs a short task, and resolves with its answer. @throws Error */
export async function answerOf(
  host: Host,
  view: ClusterView,
  kind: TaskKind,
  ...args: readonly string[]
): Promise<string> {
  const task = new Task(host, randomUUID());
  await task.start(view, kind, ...args);
  await waitUntil(
    host,
    { timeoutMs: 120_000, pollMs: 500 },
    async () => (await task.status()).state !== 'running',
  );
  const { state, text, answer } = await task.status();
  await task.forget();
  if (state !== 'done')
    throw new Error(
      `cannot read ${settingsIn(view).repository}: ${state === 'running' ? 'it is too slow' : text}`,
    );
  return answer;
}
