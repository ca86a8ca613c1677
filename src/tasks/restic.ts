// Runs restic, and validates its JSON output (restic.readthedocs.io, "Scripting").
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { z } from 'zod';
import { environmentFile, proxyIn } from '../host/proxy.ts';
import { utf8Sequence } from '../host/raw-paths.ts';
import { automaticFolder, privateRestic } from '../model/backup.ts';
import type { Account, Repository } from '../model/tasks.ts';
import { type Command, stream, type Work } from './work.ts';

/** A backup has this tag until it is known to have all files, so one that is killed at any point stays partial. */
export const partialTag = 'partial';
/** restic itself would keep trying for a quarter of an hour. */
const openTimeoutMs = 45_000;
/** The longest path that restic can open below its working folder, with that folder. */
export const pathMax = 4096 + 256;
/** What a file of patterns cannot hold. */
const unwritable = /[\uFFFD\n\r]|[\s\u0085]$/gu;
const program = existsSync(privateRestic) ? privateRestic : 'restic';
const missingRepositoryCode = 10;
const sshOptions = ['-oBatchMode=yes', '-oStrictHostKeyChecking=accept-new', '-oServerAliveInterval=60'];

export const snapshotShape = z.object({
  id: z.hex(),
  short_id: z.hex(),
  time: z.string().transform(text => Date.parse(text)),
  hostname: z.string(),
  paths: z.array(z.string()),
  tags: z.array(z.string()).nullish(),
  summary: z.object({ total_bytes_processed: z.number() }).optional(),
});
export type Snapshot = z.infer<typeof snapshotShape>;

/** In `path`, each byte that is not UTF-8 has become U+FFFD. */
const nodeShape = z.object({
  path: z.string(),
  type: z.string(),
  uid: z.number(),
  gid: z.number(),
  mode: z.number().default(0),
  size: z.number().default(0),
  mtime: z.string().transform(text => Date.parse(text)),
});
export type Node = z.infer<typeof nodeShape>;

const message = z.looseObject({
  message_type: z.string(),
  message: z.string().default(''),
  item: z.string().default(''),
  error: z.object({ message: z.string().default('') }).optional(),
  percent_done: z.number().default(0),
  files_done: z.number().default(0),
  bytes_done: z.number().default(0),
  current_files: z.array(z.string()).optional(),
});
export type Message = z.infer<typeof message>;

interface RunOptions {
  readonly onMessage?: (message: Message) => void;
  /** Gets the lines of the output as they are, instead of the other callbacks. */
  readonly onText?: (line: string) => void;
  /** Gets the output of the commands that print one array. */
  readonly onArray?: (items: readonly unknown[]) => void;
  /** Gets the file and the cause of each error after which restic continues. */
  readonly onError?: (item: string, cause: string) => void;
  /** Exit codes other than 0 that are no failure. */
  readonly accepts?: readonly number[];
  readonly cwd?: string;
  readonly timeoutMs?: number;
  /** Whose rights restic writes with. */
  readonly account?: Account | undefined;
}

export class Restic {
  readonly #repository: Repository;
  readonly #folder: string;

  private constructor(repository: Repository, folder: string) {
    this.#repository = repository;
    this.#folder = folder;
  }

  /** @throws Error unless the repository answers. If it does not exist, `creates` decides */
  static async open(repository: Repository, { folder }: Work, creates = false): Promise<Restic> {
    writeFileSync(`${folder}/password`, repository.password, { mode: 0o600 });
    writeFileSync(`${folder}/ssh-key`, repository.sshKey, { mode: 0o600 });
    const restic = new Restic(repository, folder);
    await restic.#checkVersion();
    const accepts = creates ? [missingRepositoryCode] : [];
    const code = await restic.run(['--no-lock', 'cat', 'config'], { accepts, timeoutMs: openTimeoutMs });
    if (code === missingRepositoryCode) await restic.run(['init']);
    return restic;
  }

  /** Resolves with the exit code. @throws Error with restic's reason */
  async run(args: readonly string[], options: RunOptions = {}): Promise<number> {
    const { onMessage, onArray, onError, accepts = [], account, cwd, timeoutMs } = options;
    let fatal = '';
    let lastLine = '';
    let isFull = false;
    const onLine = (line: string, isError: boolean) => {
      if (line.startsWith('[{') || line === '[]')
        return onArray?.(z.array(z.unknown()).parse(JSON.parse(line)));
      if (isError) isFull ||= /no space left|quota exceeded|507 Insufficient/i.test(line.slice(-120));
      // Some commands also print text, and so does ssh.
      const parsed = line.startsWith('{"') ? message.safeParse(JSON.parse(line)).data : undefined;
      if (!parsed) lastLine = isError ? line : lastLine;
      else if (parsed.message_type === 'exit_error') fatal = parsed.message.replace(/^Fatal: /, '');
      else if (parsed.message_type === 'error')
        onError?.(parsed.item, parsed.error?.message ?? parsed.message);
      else onMessage?.(parsed);
    };
    const code = await stream([...this.#command(account), ...args], {
      env: this.#environment(),
      onOutput: options.onText ?? (line => onLine(line, false)),
      onError: line => onLine(line, true),
      ...(cwd !== undefined && { cwd }),
      ...(timeoutMs !== undefined && { timeoutMs }),
    });
    if (code === 0 || accepts.includes(code)) return code;
    if (code < 0) throw new Error(timeoutMs ? 'the repository does not answer' : 'restic was killed');
    throw new Error(isFull ? 'the target is full: free some space' : fatal || lastLine);
  }

  /** The snapshots that ClusterOS has made, newest first. One from the future was made with a wrong clock, and comes last. */
  async snapshots(): Promise<readonly Snapshot[]> {
    let all: readonly Snapshot[] = [];
    const onArray = (items: readonly unknown[]) => {
      all = z.array(snapshotShape).parse(items);
    };
    await this.run(['--no-lock', 'snapshots'], { onArray });
    const isFuture = ({ time }: Snapshot) => Number(time > Date.now() + 86_400_000);
    return all
      .filter(({ paths }) => paths.some(path => path.endsWith('/cluster.json')))
      .sort((a, b) => isFuture(a) - isFuture(b) || b.time - a.time);
  }

  /** Calls `onNode` for each of `paths` and its entries, parents first. */
  async list(
    snapshot: string,
    paths: readonly string[],
    isRecursive: boolean,
    onNode: (node: Node) => void,
  ): Promise<void> {
    await this.run(['--no-lock', 'ls', `--recursive=${isRecursive}`, snapshot, ...paths], {
      onMessage: each => each.message_type === 'node' && onNode(nodeShape.parse(each)),
    });
  }

  /** Like {@link list} with all that is below `path`. restic cannot be given a name that is not UTF-8, so this may list its whole folder. */
  async listBelow(snapshot: string, path: string, onNode: (node: Node) => void): Promise<void> {
    await this.list(snapshot, [exactPartOf(path)], true, node => {
      if (`${node.path}/`.startsWith(`${path}/`)) onNode(node);
    });
  }

  /** Writes patterns that match these paths to a file, and returns its name. A name that such a file cannot hold also matches a few others. */
  patternFile(paths: readonly string[]): string {
    // restic cannot open a longer path, and refuses the whole file if a line is far too long.
    const patterns = paths
      .filter(path => path.length <= pathMax)
      .map(path =>
        path
          .replace(/[\\*?[]/g, '\\$&')
          .replaceAll('$', '[$$$$]')
          .replace(unwritable, '?'),
      );
    writeFileSync(`${this.#folder}/patterns`, patterns.map(each => `${each}\n`).join(''), { mode: 0o600 });
    return `${this.#folder}/patterns`;
  }

  async #checkVersion(): Promise<void> {
    let version = '';
    const onOutput = (line: string) => {
      version = /\d+\.\d+/.exec(line)?.[0] ?? '';
    };
    await stream([program, 'version'], { onOutput }).catch(() => {
      throw new Error('restic is not installed: run "clusterctl package add restic"');
    });
    const [major = 0, minor = 0] = version.split('.').map(Number);
    if (major === 0 && minor < 18)
      throw new Error('restic is older than 0.18: run "apt-get install clusteros-restic" on that machine');
  }

  #environment() {
    return {
      ...proxyIn(existsSync(environmentFile) ? readFileSync(environmentFile, 'utf8') : ''),
      ...parseEnv(this.#repository.environment),
      RESTIC_REPOSITORY: this.#repository.address,
      RESTIC_PASSWORD_FILE: `${this.#folder}/password`,
      RESTIC_CACHE_DIR: '/var/cache/clusteros-restic',
      RESTIC_PROGRESS_FPS: '0.5',
    };
  }

  #command(account: Account | undefined): Command {
    // A cache would be a second copy on the same disk. Small packs are cheap to rewrite, and to send to another machine.
    const ifAutomatic = this.#repository.address.startsWith(`${automaticFolder}/`)
      ? ['--no-cache', '--pack-size=4']
      : [];
    const restic = [program, '--json', '--retry-lock=10m', ...ifAutomatic, ...this.#sftpOption()];
    // Without this capability, restic does not see the trusted attributes, in which a file system such as Lustre keeps its own data.
    if (!account) return ['setpriv', '--bounding-set=-sys_admin', ...restic];
    // restic must read the repository and its password, and start ssh as root. The user lacks these capabilities, so she can neither
    // trace the process nor read its memory (ptrace(2), "Ptrace access mode checking"). None of them lets it write more than she can.
    const capabilities =
      this.#sftpOption().length > 0 ? '+dac_read_search,+setuid,+setgid' : '+dac_read_search';
    const ids = [`--reuid=${account.uid}`, `--regid=${account.gids[0]}`, `--groups=${account.gids.join()}`];
    return [
      'setpriv',
      ...ids,
      `--inh-caps=${capabilities}`,
      `--ambient-caps=${capabilities}`,
      ...restic,
      '--no-cache',
    ];
  }

  /** ssh always runs as root. With a user's UID, it would read her configuration, which can run commands. */
  #sftpOption(): readonly string[] {
    const { address, sshKey } = this.#repository;
    if (!address.startsWith('sftp:')) return [];
    const [, destination = ''] = /^sftp:\/\/([^/]+)/.exec(address) ?? /^sftp:([^:]+)/.exec(address) ?? [];
    const key = sshKey === '' ? [] : [`-i${this.#folder}/ssh-key`];
    const target = address.startsWith('sftp://') ? `ssh://${destination}` : destination;
    const ssh = ['setpriv', '--reuid=0', '--regid=0', '--clear-groups', 'ssh', ...sshOptions, ...key];
    return [`--option=sftp.command=${[...ssh, '-s', '--', target, 'sftp'].join(' ')}`];
  }
}

export function forgetSecrets(folder: string): void {
  for (const name of ['password', 'ssh-key']) rmSync(`${folder}/${name}`, { force: true });
}

export const isPartial = ({ tags }: Snapshot) => tags?.includes(partialTag) === true;

/** The path up to its first name that is not UTF-8. */
export const exactPartOf = (path: string) => path.replace(/\/[^/]*\uFFFD.*/s, '');

export const hasInexactPattern = (path: string) => path.search(unwritable) >= 0;

/** Decodes a path as restic does, with one U+FFFD for each invalid byte. @param raw has one character for each byte */
export const decodedLikeRestic = (raw: string) =>
  raw.replace(utf8Sequence, bytes => Buffer.from(bytes, 'latin1').toString());

/** The form in which a path from restic and one from a disk can be compared. Go and Node.js replace invalid bytes in different groups. */
export const comparable = (path: string) => path.replace(/\uFFFD+/g, '\uFFFD');

/** restic compares every file with every pattern. */
const patternsMax = 1000;

/** Replaces paths by their folders until there are few enough. */
export function coarsened(paths: readonly string[]): readonly string[] {
  const depthMax = paths.reduce((most, path) => Math.max(most, path.split('/').length), 0);
  let few = paths;
  for (let depth = depthMax - 2; few.length > patternsMax && depth >= 1; depth--)
    few = [
      ...new Set(
        few.map(path =>
          path
            .split('/')
            .slice(0, depth + 1)
            .join('/'),
        ),
      ),
    ];
  return few;
}
