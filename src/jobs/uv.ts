// Keeps the environment of a uv project in a shared folder on each machine's own disk, where it is a hundred times faster. The lock file is
// then all that the machines share, so nothing may change an environment without it (docs/decisions/0018-sharing-a-cluster.md).
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import { readScript, withVariables } from '../host/scripts.ts';
import { environmentsName, scratchFolder, uvScriptFile } from '../model/scratch.ts';
import { JobError } from './job-error.ts';
import { ownScratch } from './programs.ts';

/** FUSE, NFS, SMB, CephFS and Lustre (statfs(2)). */
const sharedTypes = [0x65735546, 0x6969, 0xfe534d42, 0xc36400, 0xbd00bd0];
const mark = '# Written by ClusterOS. Each machine has its own environment, which uv builds from uv.lock.';

export interface UvCall {
  /** The words before the first argument, such as `pip install`, and that argument. */
  readonly words: readonly string[];
  readonly options: ReadonlyMap<string, string>;
}

/**
 * Parses uv's own part of a command line.
 * @param takesValue whether an option is followed by a value
 */
export function uvCallFrom(
  args: readonly string[],
  takesValue: (option: string, command: string) => boolean,
) {
  const [words, options] = [[] as string[], new Map<string, string>()];
  for (let at = 0; at < args.length && !(words[0] === 'run' && words.length > 1); at++) {
    const arg = args[at] ?? '';
    const [, name, value] = /^(-[\w-]*)(?:=(.*))?/s.exec(arg) ?? [];
    if (name === undefined) words.push(arg);
    else options.set(name, value ?? (takesValue(name, words[0] ?? '') ? (args[++at] ?? '') : ''));
  }
  return { words, options } satisfies UvCall;
}

/** The folder in which uv looks for the project (uv help run). */
export function startOf({ words: [command, target = ''], options }: UvCall, env: NodeJS.ProcessEnv): string {
  const script = command === 'run' && /\.pyw?$/.test(target) ? dirname(target) : '.';
  const folder = options.get('--directory') ?? env.UV_WORKING_DIR ?? '.';
  return resolve(folder, options.get('--project') ?? env.UV_PROJECT ?? script);
}

/**
 * Makes `.venv` a folder whose scripts bring this machine's environment up to date, and then use it. They work for every user.
 * @returns false if there is no such folder, as when the user has made an environment of her own there
 */
function keepPlaceholder(project: string, mayCreate: boolean): boolean {
  const venv = `${project}/.venv`;
  const entry = fs.lstatSync(venv, { throwIfNoEntry: false });
  // Earlier versions made this link.
  const isOurLink = entry?.isSymbolicLink() && /^\/scratch\/[^/]+\/\.cache\/uv\//.test(fs.readlinkSync(venv));
  const present = isOurLink ? '' : activateOf(venv);
  if (entry ? !isOurLink && !present.includes(mark) : !mayCreate) return false;
  const python = withVariables(
    readScript(new URL('./uv-python.sh', import.meta.url)),
    { _uv: uvScriptFile },
    mark,
  );
  const variables = { clusteros_uv: uvScriptFile, clusteros_project: project };
  const wanted = withVariables(readScript(new URL('./uv-activate.sh', import.meta.url)), variables, mark);
  if (present === wanted) return true;
  const fresh = `${venv}.${crypto.randomUUID()}`;
  try {
    fs.mkdirSync(`${fresh}/bin`, { recursive: true });
    fs.writeFileSync(`${fresh}/.gitignore`, '*\n');
    fs.writeFileSync(`${fresh}/bin/activate`, wanted);
    for (const name of ['python', 'python3'])
      fs.writeFileSync(`${fresh}/bin/${name}`, python, { mode: 0o775 });
    if (isOurLink) fs.rmSync(venv, { force: true });
    // The project has moved.
    if (present) fs.renameSync(`${fresh}/bin/activate`, `${venv}/bin/activate`);
    else fs.renameSync(fresh, venv);
  } catch (error) {
    // The project is read-only for this user, or another task was faster. uv itself does not need the folder.
    if (
      !/^E(ACCES|PERM|ROFS|NOTEMPTY|EXIST|ISDIR)|^ERR_FS_EISDIR/.test(
        (error as NodeJS.ErrnoException).code ?? '',
      )
    )
      throw error;
  } finally {
    fs.rmSync(fresh, { recursive: true, force: true });
  }
  return true;
}

const isOurs = (path = '') => path.includes(`/${environmentsName}/`);

function activateOf(venv: string): string {
  const file = `${venv}/bin/activate`;
  return fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
}

/** @param isLocal whether the present project has its environment on this machine @throws JobError */
export function refuseLocalChange(
  { words: [command, action = ''], options }: UvCall,
  isLocal: boolean,
  env: NodeJS.ProcessEnv,
): void {
  if (command !== 'pip' || !['install', 'uninstall', 'sync'].includes(action)) return;
  if (['--target', '--prefix', '--system'].some(each => options.has(each))) return;
  const python = options.get('--python') ?? options.get('-p') ?? '';
  const chosen =
    (/\/|^\.venv$/.test(python) && python.replace(/\/bin\/[^/]+$/, '')) ||
    env.VIRTUAL_ENV ||
    env.CONDA_PREFIX;
  if (chosen ? isOurs(chosen) || activateOf(chosen).includes(mark) : isLocal)
    throw new JobError(
      `"uv pip ${action}" would change the environment on this machine only`,
      `run "uv ${action === 'uninstall' ? 'remove' : 'add'} PACKAGE" or "uv add -r requirements.txt", so that all machines get the same packages. For a slower environment that they share, run "uv venv ~/env"`,
    );
}

/** The options of `uv sync` that choose packages, each with its value. */
export const selectionIn = (args: readonly string[]): string[] =>
  args.flatMap((arg, at) => {
    if (/^--(no-)?(extra|group)$|^--(only-group|package)$/.test(arg)) return `${arg}=${args[at + 1] ?? ''}`;
    return /^--((no-)?(extra|group)=|(only-group|package)=|all-(extras|groups|packages)$|no-(dev|default-groups)$)/.test(
      arg,
    )
      ? arg
      : [];
  });

const selectionFile = (project: string) => `${project}/.venv/selection`;
const savedSelection = (project: string) =>
  fs.existsSync(selectionFile(project))
    ? selectionIn(fs.readFileSync(selectionFile(project), 'utf8').split('\n'))
    : [];

/** Lets `uv sync --extra gpu` reach the other machines too. @throws JobError */
function saveSelection(project: string, args: readonly string[]): void {
  const text = selectionIn(args).join('\n');
  if (text === savedSelection(project).join('\n')) return;
  const fresh = `${selectionFile(project)}.${crypto.randomUUID()}`;
  try {
    fs.writeFileSync(fresh, text);
    fs.renameSync(fresh, selectionFile(project));
  } catch (error) {
    throw new JobError(
      `cannot tell the other machines about these packages: ${(error as Error).message}`,
      'give the options to "uv run" instead',
    );
  }
}

/**
 * Repeats the last `uv sync`, which may have run on another machine. It removes no package, because a running job may need it.
 * @param isSkipped whether uv itself would not sync
 * @throws JobError
 */
function catchUp(uv: string, project: string, environment: string, isSkipped: boolean): void {
  const selection = savedSelection(project);
  if (!isSkipped && selection.length === 0) return;
  const flags = [
    ...(fs.existsSync(environment) ? ['--quiet'] : []),
    ...(fs.existsSync(`${project}/uv.lock`) ? ['--frozen'] : []),
  ];
  const env = { ...process.env, VIRTUAL_ENV: undefined, UV_PROJECT_ENVIRONMENT: environment };
  if (
    spawnSync(uv, ['sync', '--inexact', '--project', project, ...flags, ...selection], {
      stdio: ['ignore', 2, 2],
      env,
    }).status !== 0
  )
    throw new JobError("cannot bring this machine's environment up to date", `run "uv sync" in ${project}`);
}

/**
 * Prepares a call of uv.
 * @returns the changes to its environment, as arguments of env(1)
 * @throws JobError if the call would change only this machine
 */
export function prepareUv(uv: string, args: readonly string[]): readonly string[] {
  const { env } = process;
  const ask = (...question: string[]) => spawnSync(uv, question, { encoding: 'utf8' }).stdout.trim();
  const helps = new Map<string, string>();
  const call = uvCallFrom(args, (option, command) =>
    new RegExp(`^ +(-\\w, )?${option}(, [\\w-]+)? <`, 'm').test(
      helps.getOrInsertComputed(command, () => ask(...(command ? [command] : []), '--help')),
    ),
  );
  const [command = '', action = ''] = call.words;
  // An environment in a shared folder needs a Python that is there too.
  const usual = [
    ...(isOurs(env.UV_PROJECT_ENVIRONMENT) ? ['-uUV_PROJECT_ENVIRONMENT'] : []),
    ...(env.UV_PYTHON_INSTALL_DIR?.startsWith(`${scratchFolder}/`) ? ['-uUV_PYTHON_INSTALL_DIR'] : []),
  ];
  const scratch = ownScratch();
  const found = ask('workspace', 'dir', '--project', startOf(call, env));
  const project = found && fs.realpathSync(found);
  const isShared = project !== '' && sharedTypes.includes(fs.statfsSync(project).type);
  const hasChosen = env.UV_PROJECT_ENVIRONMENT && !isOurs(env.UV_PROJECT_ENVIRONMENT);
  const isLocal =
    isShared &&
    !hasChosen &&
    !['init', 'tool'].includes(command) &&
    keepPlaceholder(project, scratch !== undefined);
  refuseLocalChange(call, isLocal, env);
  if (!isLocal || (command === 'venv' && action !== '' && action !== '.venv')) return usual;
  const hash = createHash('sha256').update(project).digest('hex').slice(0, 12);
  const environment = `${scratch ?? homedir()}/${environmentsName}/${basename(project).replace(/[^\w.-]/g, '_')}-${hash}`;
  if (command === 'venv' && action === '.venv')
    throw new JobError(`${project} is a project, so uv creates its environment`, 'run "uv sync"');
  if (command === 'sync' && !call.options.has('--dry-run') && !call.options.has('--check'))
    saveSelection(project, args);
  if (command === 'run')
    catchUp(uv, project, environment, call.options.has('--no-sync') || Boolean(env.UV_NO_SYNC));
  const isInspected = command === 'pip' && !env.VIRTUAL_ENV && fs.existsSync(environment);
  return [
    `UV_PROJECT_ENVIRONMENT=${environment}`,
    `CLUSTEROS_UV_PROJECT=${project}`,
    ...(isInspected ? [`VIRTUAL_ENV=${environment}`] : []),
  ];
}
