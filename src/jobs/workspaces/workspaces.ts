// Submits and finds a user's workspaces: jobs that run her own sshd for an editor, or JupyterLab. SLURM holds all of their state. Every
// command runs as the user, in clusterctl or for the page, so SLURM itself keeps her from the jobs and secrets of others.
import { randomBytes } from 'node:crypto';
import { readScript, withVariables } from '../../host/scripts.ts';
import { containerScript } from '../../model/containers.ts';
import { sharedPorts } from '../../model/firewall.ts';
import { limitAtMsFrom } from '../../model/time.ts';

/** Runs a program as the user, and resolves with its output. Rejects if it fails. */
export type RunAsOwner = (
  command: readonly [string, ...string[]],
  inputs?: { readonly input?: string; readonly env?: Readonly<Record<string, string>> },
) => Promise<string>;

export type Kind = 'editor' | 'notebook';
/** The job's name is this and the workspace's name. */
const prefixes: Readonly<Record<Kind, string>> = { editor: 'workspace:', notebook: 'notebook:' };

/** Without a GPU, SLURM would give a job only what comes with one core. */
const usualMemoryMib = 2048;

export interface Wish {
  readonly kind: Kind;
  readonly name: string;
  /** `N` or `TYPE:N`; empty for none. */
  readonly gpus: string;
  readonly minutes: number;
  readonly folder: string;
  readonly cores?: number | undefined;
  readonly memoryMib?: number | undefined;
  readonly image?: string | undefined;
  readonly partition?: string | undefined;
  readonly node?: string | undefined;
  /** Set if the job gets no login's environment, and so must read the user's profile itself. */
  readonly readsProfile?: boolean;
}

export interface Workspace {
  readonly kind: Kind;
  readonly name: string;
  readonly job: string;
  /** SLURM's word in lower case, such as `pending`. */
  readonly state: string;
  readonly node: string;
  /** As in squeue, such as `3:59:58`. */
  readonly left: string;
  /** On the wall clock; 0 without a limit, and before the start. */
  readonly limitAtMs: number;
  readonly reason: string;
  readonly folder: string;
  /** What the job has said (common.sh). */
  readonly comment: string;
}

function scriptOf({ kind, image = '', readsProfile }: Wish): string {
  const shared = { image, container: containerScript };
  const common = readScript(new URL('./common.sh', import.meta.url));
  // The first line names bash.
  const start = readsProfile ? common.replace('\n', ' --login\n') : common;
  if (kind === 'editor') {
    const enter = withVariables(readScript(new URL('./enter.sh', import.meta.url)), shared);
    return withVariables(start + readScript(new URL('./sshd.sh', import.meta.url)), { ...shared, enter });
  }
  return withVariables(start + readScript(new URL('./jupyter.sh', import.meta.url)), {
    secret_path: randomBytes(12).toString('hex'),
    token: randomBytes(24).toString('hex'),
    first_port: sharedPorts.first,
    last_port: sharedPorts.last,
    ...shared,
    launcher: readScript(new URL('./jupyter.py', import.meta.url)),
  });
}

/** Resolves with the ID of the job. @param env further variables for the job */
export async function submitWorkspace(
  run: RunAsOwner,
  wish: Wish,
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const { kind, name, gpus, minutes, folder, cores, partition, node } = wish;
  const gpuCount = Number(gpus.split(':').at(-1));
  const hasGpus = gpuCount > 0;
  const memoryMib = wish.memoryMib ?? (hasGpus ? undefined : usualMemoryMib);
  const options = [
    `--job-name=${prefixes[kind]}${name}`,
    `--time=${minutes}`,
    `--chdir=${folder}`,
    ...(cores === undefined ? [] : [`--cpus-per-task=${cores}`]),
    ...(memoryMib === undefined ? [] : [`--mem=${memoryMib}M`]),
    ...(hasGpus ? [`--gres=gpu:${gpus}`] : []),
    ...(partition ? [`--partition=${partition}`] : []),
    ...(node ? [`--nodelist=${node}`] : []),
  ];
  const usual = ['--parsable', '--no-requeue', '--export=ALL', '--output=/dev/null'];
  return (await run(['sbatch', ...usual, ...options], { input: scriptOf(wish), env })).trim();
}

export const isActive = ({ state }: Workspace) =>
  ['pending', 'configuring', 'running', 'suspended'].includes(state);

/** Whether it listens. Its comment is then the port. */
export const isOpen = ({ state, comment }: Workspace) => state === 'running' && /^\d{1,5}$/.test(comment);

/** Why the job has given up; undefined if it has not said so. */
export const failureOf = ({ comment }: Workspace) => /^(?:error|not started): (.*)/.exec(comment)?.[1];

/** Resolves with the user's workspaces, oldest first. SLURM still lists one for some minutes after its end. */
export async function workspacesOf(run: RunAsOwner): Promise<Workspace[]> {
  const format = ['%j', '%i', '%T', '%N', '%L', '%S', '%e', '%r', '%Z', '%k'].join('\x1f');
  const options = ['--me', '--all', '--noheader', '--states=all', '--sort=i', `--format=${format}`];
  const text = await run(['squeue', ...options], { env: { SLURM_TIME_FORMAT: '%s' } });
  return text.split('\n').flatMap(line => {
    const [title = '', job = '', state = '', node = '', left = '', startS, endS, ...rest] =
      line.split('\x1f');
    const [reason = '', folder = '', comment = ''] = rest;
    const kind = (['editor', 'notebook'] as const).find(each => title.startsWith(prefixes[each]));
    if (kind === undefined || !/^\d+$/.test(job)) return [];
    return {
      kind,
      name: title.slice(prefixes[kind].length),
      job,
      state: state.toLowerCase(),
      node,
      left,
      limitAtMs: state === 'PENDING' ? 0 : limitAtMsFrom(startS, endS),
      reason,
      folder,
      comment: comment === '(null)' ? '' : comment,
    };
  });
}

/** Resolves with the end of a notebook's link, which is a secret. Undefined if the job is not one that {@link submitWorkspace} has made. */
export async function secretPathOf(run: RunAsOwner, { job }: Workspace): Promise<string | undefined> {
  const script = await run(['scontrol', 'write', 'batch_script', job, '-']);
  const [, path, token] = /^secret_path='(\w{1,64})'\ntoken='(\w{1,64})'$/m.exec(script) ?? [];
  return token && `${path}/lab?token=${token}`;
}
