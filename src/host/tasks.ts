// Runs work on people's files in a process and a unit of its own (src/tasks). It may hang, or take days, and it outlives the agent.
import { isSea } from 'node:sea';
import { z } from 'zod';
import { type TaskStatus, taskStatus } from '../model/backup.ts';
import { oneLine } from '../model/one-line.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { type InputOf, type OutputOf, type TaskKind, taskFiles, tasks } from '../model/tasks.ts';
import { textOf } from './file-text.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';
import { SerialQueue } from './serial.ts';
import { isBusy, startTask, systemctl } from './systemd.ts';
import { waitUntil } from './wait-until.ts';

/** Only root can enter this folder. It has the password of the backups while a task needs it. */
const tasksFolder = '/run/clusteros-tasks';
const runtimeMaxS = 7 * 86_400;
/** Somebody waits for these, so they do not give way to jobs. A count of files would also run out of time, and leave its plan incomplete. */
const brief: readonly TaskKind[] = [
  'count-owners',
  'create-folders',
  'find-owned',
  'plan-copy',
  'read-quotas',
  'room',
  'set-quotas',
  'survey',
  'try-mount',
  'write-kubeconfigs',
];

/** Empty once the package is installed. Before that, the setup runs from an unpacked copy, which has its own libraries. */
const unpackedIn = isSea()
  ? process.execPath.slice(0, Math.max(0, process.execPath.lastIndexOf('/usr/')))
  : '';
/** The agent's own program. In the package, the name of the link selects it. */
export const agentProgram = isSea()
  ? ([`${unpackedIn}/usr/bin/node-agent`] as const)
  : ([process.execPath, ...process.execArgv, process.argv[1] ?? ''] as const);

export const savedStatus = taskStatus.extend({ result: z.unknown().optional() });
export type StatusOf<Kind extends TaskKind> = TaskStatus & { readonly result?: OutputOf<Kind> };

interface TaskOptions {
  readonly runtimeMaxS?: number;
  /** Additional properties of the unit. */
  readonly properties?: readonly string[];
}

/** Keeps two requests from starting the same task. */
const queues = new WeakMap<Host, Map<string, SerialQueue>>();

/** One place for a task. Only one task with the same name runs at a time, and its status stays until the next one starts. */
export class Task<Kind extends TaskKind> {
  readonly #host: Host;
  readonly #kind: Kind;
  readonly #unit: string;
  readonly #queue: SerialQueue;
  readonly folder: string;

  constructor(host: Host, kind: Kind, name: string = kind) {
    this.#host = host;
    this.#kind = kind;
    this.#unit = `clusteros-task-${name}.service`;
    this.#queue = queues.getOrInsert(host, new Map()).getOrInsert(name, new SerialQueue());
    this.folder = `${tasksFolder}/${name}`;
  }

  /**
   * Starts the task unless it was started with this `id` since the machine booted, and resolves with its status.
   * @param inputOf is called only before a start, when the task's folder exists
   * @throws Error if the task cannot start
   */
  ensure(
    id: string,
    inputOf: () => Promise<InputOf<Kind>>,
    options: TaskOptions = {},
  ): Promise<StatusOf<Kind>> {
    return this.#queue.run(async () => {
      if ((await this.id()) === id) return await this.status();
      if (await isBusy(this.#host, this.#unit))
        return { state: 'running', text: 'waiting for an earlier task to end' };
      await this.#start(inputOf, options);
      await this.#host.writeFile(`${this.folder}/id`, id, { mode: 0o600, isVolatile: true });
      return { state: 'running', text: 'starting' };
    });
  }

  /** Runs a short task, and resolves with its result. @throws Error if it fails, or takes longer than `timeoutS` */
  answer(input: InputOf<Kind>, timeoutS: number): Promise<OutputOf<Kind>> {
    return this.#queue.run(async () => {
      await this.#start(async () => input, { runtimeMaxS: timeoutS });
      const hasEnded = async () => !(await isBusy(this.#host, this.#unit));
      const isInTime = await waitUntil(
        this.#host,
        { timeoutMs: (timeoutS - 1) * 1000, pollMs: 250 },
        hasEnded,
      );
      const { state, text, result } = await this.status();
      if (state !== 'done') throw new Error(isInTime ? text : `no answer within ${timeoutS} s`);
      return result as OutputOf<Kind>;
    });
  }

  /** Kills the task if it was started with this `id`. @throws ServiceError */
  stop(id: string): Promise<void> {
    return this.#queue.run(async () => {
      if ((await this.id()) === id && (await isBusy(this.#host, this.#unit)))
        await systemctl(this.#host, 'stop', this.#unit);
    });
  }

  /** Whether another request is waiting for this task. */
  get isAsked(): boolean {
    return !this.#queue.isFree;
  }

  id(): Promise<string | undefined> {
    return textOf(this.#host, `${this.folder}/id`);
  }

  async status(): Promise<StatusOf<Kind>> {
    // Ask systemd first. Otherwise, a task that ends between the two looks would count as interrupted.
    const isRunning = await isBusy(this.#host, this.#unit);
    const saved = await textOf(this.#host, `${this.folder}/${taskFiles.status}`);
    if (saved === undefined) return { state: 'none', text: '' };
    const { state, text, result } = savedStatus.parse(JSON.parse(saved));
    if (isRunning) return { state: 'running', text: state === 'running' ? oneLine(text) : 'finishing' };
    if (state === 'running') return { state: 'failed', text: problemText('task-interrupted') };
    if (state !== 'done') return { state, text: oneLine(text) };
    return { state, text, result: tasks[this.#kind].output.parse(result) as OutputOf<Kind> };
  }

  async #start(inputOf: () => Promise<InputOf<Kind>>, options: TaskOptions): Promise<void> {
    const host = this.#host;
    const folder = this.folder;
    const write = (name: string, value: object) =>
      host.writeFile(`${folder}/${name}`, JSON.stringify(value), { mode: 0o600, isVolatile: true });
    await host.ensureFolder(tasksFolder, { mode: 0o700 });
    await host.ensureFolder(folder, { mode: 0o700 });
    await host.removeFile(`${folder}/id`);
    await write(taskFiles.input, await inputOf());
    await write(taskFiles.status, { state: 'running', text: 'starting' });
    const command = [...agentProgram, 'task', this.#kind, folder] as const;
    const limitS = options.runtimeMaxS ?? runtimeMaxS;
    const givesWay = !brief.includes(this.#kind);
    const properties = [
      'PrivateMounts=yes',
      ...(givesWay ? ['Nice=10', 'CPUWeight=20', 'IOWeight=20'] : []),
      ...(unpackedIn === '' ? [] : [`Environment=LD_LIBRARY_PATH=${process.env.LD_LIBRARY_PATH ?? ''}`]),
      'LimitCORE=0',
      'TimeoutStopSec=1',
      `RuntimeMaxSec=${limitS}`,
      ...(options.properties ?? []),
    ];
    await startTask(host, command, { unit: this.#unit, properties });
  }
}

/** Ends all tasks, and deletes their files. @throws ServiceError */
export async function endTasks(host: Host): Promise<void> {
  if (!(await host.sizeOf(tasksFolder))) return;
  await systemctl(host, 'stop', 'clusteros-task-*');
  await host.run('rm', ['-rf', '--one-file-system', tasksFolder], { timeoutMs: commandTimeoutMs });
}
