// Gives controllers and integrations access to the machine's processes and files, without a shell. Tests use a fake (test/unit/host/memory-host.ts).
// test/unit/contract/host.suite.ts checks that the fake behaves like the real host.
import { closeSync, constants, openSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { chmod, chown, mkdir, open, rename, rm, stat, truncate } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Outcome, type RunOptions, runChild } from './child-process.ts';
import { roundTripOf } from './libc.ts';
import { firstUserId } from './limits.ts';
import { codeOf, ifExists, isOfSystem, listFolder, readFile, statsOf, versionOf } from './read-file.ts';
import { fileSystemOf, roomIn, type Writer } from './room.ts';
import { inFolder, openFile, trustedFolders } from './safe-paths.ts';

export type { Outcome, RunOptions };

export interface Ownership {
  /** Permission bits, such as 0o400. */
  readonly mode: number;
  /** Name or UID of the owner; by default the agent's user. */
  readonly owner?: string;
  /** Set for a file that need not survive a power cut. Writing it then does not wait for the disk. */
  readonly isVolatile?: true;
  /** Set to write over the start of the file if it exists, which needs no room. A reader may see a mixture of both contents. Only for files directly in /run, because the agent waits for the write. */
  readonly isInPlace?: true;
}

/** The file operations reject if a path leads through a symbolic link that another account can change (safe-paths.ts). */
export interface Host {
  /** Runs a program, and kills it after `timeoutMs`. Resolves even if the program is missing or fails. */
  run(program: string, args: readonly string[], options: RunOptions): Promise<Outcome>;
  /** Path of a program; undefined if it is not installed. */
  which(program: string): Promise<string | undefined>;
  /** Content of a file; undefined if it does not exist. */
  readFile(path: string): Promise<Uint8Array | undefined>;
  /** A text that changes whenever a file or the list of a folder's entries does; empty if it does not exist. */
  versionOf(path: string): Promise<string>;
  /**
   * Reads at most `bytesMax` bytes from the end of a file that may be huge, such as a log, but nothing before the offset `from`. Also
   * returns the size of the file. A missing file counts as empty.
   */
  readEnd(path: string, bytesMax: number, from?: number): Promise<{ text: string; size: number }>;
  /** Cuts a file to the length 0 without replacing it, so that a daemon can keep appending to it. */
  emptyFile(path: string): Promise<void>;
  /** Names of a folder's entries, sorted; empty if the folder does not exist. */
  listFolder(path: string): Promise<readonly string[]>;
  /** Creates or replaces a file atomically. The permissions are set before the file appears. The folder must exist. */
  writeFile(path: string, content: string | Uint8Array, ownership: Ownership): Promise<void>;
  /** Renames a file or folder within a file system, atomically. Does nothing if `from` does not exist. */
  rename(from: string, to: string): Promise<void>;
  /** Deletes a file, if it exists. The deletion survives a power cut. */
  removeFile(path: string): Promise<void>;
  /** Creates a folder and its parents. Sets the permissions even if the folder already exists. */
  ensureFolder(path: string, ownership: Ownership): Promise<void>;
  /**
   * Returns the number of bytes that can still be written to a folder, by default by users. Returns 0 if the file system is out of
   * inodes. Returns undefined if the amount is unknown, for example because the folder does not exist.
   */
  roomIn(folder: string, writer?: Writer): Promise<number | undefined>;
  /** The size of the file system that contains a folder, and the share of its inodes that are free; undefined if unknown. */
  sizeOf(folder: string): Promise<{ readonly bytes: number; readonly freeInodeShare: number } | undefined>;
  /**
   * Returns the process ID from a PID file. Returns undefined if the process no longer exists, or if another program has reused its PID.
   */
  runningPid(pidFile: string, program: string): Promise<number | undefined>;
  /**
   * Whether the process exists and runs `program`. Use this to wait for a daemon to exit, because the PID file disappears before the
   * process does.
   */
  isRunning(pid: number, program: string): Promise<boolean>;
  /** Network interface with the address `ip`; undefined if there is none. */
  interfaceWith(ip: string): string | undefined;
  /** The IPv4 addresses of this machine, except for loopback addresses. */
  addresses(): readonly string[];
  /** The IPv6 addresses of a network interface, the newest first, except for link-local ones. */
  ipv6AddressesOf(device: string): readonly string[];
  /** Whether a TCP connection to this address succeeds within `timeoutMs`. */
  accepts(ip: string, port: number, timeoutMs: number): Promise<boolean>;
  /** How long the handshake of a TCP connection to this address takes, by the kernel's clock; undefined if it fails within `timeoutMs`. */
  roundTripMs(ip: string, port: number, timeoutMs: number): Promise<number | undefined>;
  /** Sends a signal. Resolves with false if the process had already ended. */
  signal(pid: number, name: 'SIGHUP' | 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGUSR2'): Promise<boolean>;
  pause(durationMs: number): Promise<void>;
}

/** Syncs a folder, so that new and changed file names survive a power cut (fsync(2)). */
export async function syncFolder(path: string): Promise<void> {
  await using folder = await open(path, 'r');
  await folder.sync();
}

const searchPath = trustedFolders(process.env.PATH ?? '');

/** Calls `use` with a path that refers to the entry `path`, even if a folder on the way is replaced meanwhile. */
const atEntry = <T>(path: string, use: (entry: string) => Promise<T>) =>
  inFolder(dirname(path), at => use(`${at}/${basename(path)}`));

export function realHost(): Host {
  return {
    run,
    which,
    readFile,
    versionOf,
    readEnd,
    async emptyFile(path) {
      await using file = await ifExists(openFile(path));
      if (file) await truncate(`/proc/self/fd/${file.fd}`);
    },
    listFolder,
    async writeFile(path, content, ownership) {
      if (ownership.isInPlace && (await ifExists(Promise.try(() => overwrite(path, content))))) return;
      await atEntry(path, entry => replaceFile(entry, content, ownership));
    },
    rename: (from, to) => ifExists(atEntry(from, source => atEntry(to, target => rename(source, target)))),
    async removeFile(path) {
      const remove = async (entry: string) => {
        await rm(entry);
        await syncFolder(dirname(entry));
      };
      await ifExists(atEntry(path, remove));
    },
    async ensureFolder(path, { mode, owner }) {
      await makeFolders(path, mode);
      const ids = owner === undefined ? undefined : await idsOf(owner);
      await inFolder(path, async at => {
        if (ids) await chown(at, ids.uid, ids.gid);
        await chmod(at, mode);
      });
    },
    roomIn,
    async sizeOf(folder) {
      const size = await fileSystemOf(folder);
      if (size === undefined) return undefined;
      return {
        bytes: size.blocks * size.bsize,
        freeInodeShare: size.files > 0 ? size.ffree / size.files : 1,
      };
    },
    runningPid,
    isRunning: async (pid, program) => uidRunning(pid, program) !== undefined,
    interfaceWith,
    addresses: () =>
      Object.values(networkInterfaces())
        .flatMap(each => each ?? [])
        .filter(({ family, internal }) => family === 'IPv4' && !internal)
        .map(({ address }) => address),
    ipv6AddressesOf: device =>
      (networkInterfaces()[device] ?? [])
        .filter(({ family, scopeid }) => family === 'IPv6' && scopeid === 0)
        .map(({ address }) => address),
    accepts: async (...args) => (await onceConnected(...args, () => true)) ?? false,
    // Node.js has no documented way to get the descriptor of a socket.
    roundTripMs: (...args) =>
      onceConnected(...args, socket => roundTripOf(Reflect.get(socket, '_handle').fd)),
    async signal(pid, name) {
      // kill(2) also succeeds for a zombie. It gets the signal all the same, because other threads of it may still run.
      const wasAlive = liveProcess(pid) !== undefined;
      try {
        process.kill(pid, name);
        return wasAlive;
      } catch (error) {
        if (codeOf(error) === 'ESRCH') return false;
        throw error;
      }
    },
    pause: durationMs => sleep(durationMs),
  };
}

async function readEnd(path: string, bytesMax: number, from = 0) {
  const stats = await statsOf(path);
  if (!stats || (bytesMax === 0 && stats.isFile())) return { text: '', size: Number(stats?.size ?? 0) };
  await using file = await ifExists(openFile(path));
  if (!file) return { text: '', size: 0 };
  const { size } = await file.stat();
  // If the file is shorter than before, it has been rotated.
  const start = Math.max(size - bytesMax, from > size ? 0 : from);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(size - start), 0, size - start, start);
  return { text: buffer.toString('utf8', 0, bytesRead), size };
}

function overwrite(path: string, content: string | Uint8Array): true {
  const fd = openSync(path, constants.O_WRONLY | constants.O_NOFOLLOW);
  try {
    writeFileSync(fd, content);
    return true;
  } finally {
    closeSync(fd);
  }
}

async function replaceFile(
  path: string,
  content: string | Uint8Array,
  { mode, owner, isVolatile }: Ownership,
): Promise<void> {
  const temporary = `${path}.clusteros-new`;
  await rm(temporary, { force: true });
  await using file = await open(temporary, 'wx', 0o600);
  await file.writeFile(content);
  if (owner !== undefined) {
    const { uid, gid } = await idsOf(owner);
    await file.chown(uid, gid);
  }
  await file.chmod(mode);
  if (!isVolatile) await file.sync();
  await rename(temporary, path);
  if (!isVolatile) await syncFolder(dirname(path));
}

/** Creates a folder and its parents, unless they exist. The umask does not apply. */
export async function makeFolders(path: string, mode: number): Promise<void> {
  if (await ifExists(inFolder(path, async () => true))) return;
  await makeFolders(dirname(path), 0o755);
  try {
    await atEntry(path, entry => mkdir(entry, mode));
    await inFolder(path, at => chmod(at, mode));
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
  }
}

async function runningPid(pidFile: string, program: string): Promise<number | undefined> {
  const pid = Number.parseInt(new TextDecoder().decode(await readFile(pidFile).catch(() => undefined)), 10);
  const uid = Number.isSafeInteger(pid) && pid > 0 ? uidRunning(pid, program) : undefined;
  // Any user can name a process after a daemon, and start such processes until one gets the PID of a daemon that has died.
  return uid !== undefined && (uid < firstUserId || uid === Number((await statsOf(pidFile))?.uid))
    ? pid
    : undefined;
}

/** The UID of a process; undefined unless it runs `program`. */
function uidRunning(pid: number, program: string): number | undefined {
  const found = liveProcess(pid);
  // On a reconfiguration, a SLURM daemon executes itself again by its real path, which on Debian 13 is slurmd-wlm or slurmctld-wlm.
  const names = [program, `${program}-wlm`];
  // The kernel keeps 15 characters of the name.
  return names.some(name => name.slice(0, 15) === found?.name) ? found?.uid : undefined;
}

/** Undefined if the process has ended. Unlike others in /proc, this file never waits for the process (proc_pid_status(5)). */
function liveProcess(pid: number): { name: string; uid: number } | undefined {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const [, name = '', state = '', uid] =
      /^Name:\t([^\n]*)\n.*?State:\t(\S).*?\nUid:\t(\d+)/s.exec(status) ?? [];
    return 'ZX'.includes(state) ? undefined : { name, uid: Number(uid) };
  } catch {
    return undefined;
  }
}

function interfaceWith(ip: string): string | undefined {
  const found = Object.entries(networkInterfaces()).find(([, addresses]) =>
    addresses?.some(({ address }) => address === ip),
  );
  // An address can be listed under a label such as "eth0:1". The interface name is the part before the colon (ip-address(8)).
  return found?.[0].split(':')[0];
}

/** Resolves with what `look` returns for a new TCP connection; undefined if there is none within `timeoutMs`. */
function onceConnected<T>(
  ip: string,
  port: number,
  timeoutMs: number,
  look: (socket: Socket) => T,
): Promise<T | undefined> {
  return new Promise(resolve => {
    const socket = connect({ host: ip, port });
    const end = (answer?: T) => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(timeoutMs, () => end());
    socket.on('connect', () => end(look(socket)));
    socket.on('error', () => end());
  });
}

async function run(program: string, args: readonly string[], options: RunOptions): Promise<Outcome> {
  const path = program.startsWith('/') ? program : await which(program);
  if (path === undefined)
    return { exitCode: 127, stdout: '', stderr: `${program} was not found in ${searchPath.join(':')}` };
  return runChild(path, args, { ...options, env: { ...options.env, PATH: searchPath.join(':') } });
}

async function which(program: string): Promise<string | undefined> {
  const isProgram = async (path: string) => {
    // A lab may have /usr/local on a file server.
    const look = isOfSystem(path) ? statSync : stat;
    const found = await Promise.try(() => look(path, { throwIfNoEntry: false })).catch(() => undefined);
    return found?.isFile() === true && (found.mode & 0o111) !== 0;
  };
  const paths = searchPath.map(folder => join(folder, program));
  return paths[(await Promise.all(paths.map(isProgram))).indexOf(true)];
}

/** A user's UID and primary GID, from passwd(5). @throws Error if the user does not exist, or the lookup fails */
async function idsOf(user: string): Promise<{ uid: number; gid: number }> {
  const { exitCode, stdout, stderr } = await run('getent', ['passwd', user], { timeoutMs: 5000 });
  if (exitCode === 2) throw new Error(`user ${user} does not exist`);
  const [, , uid, gid] = stdout.split(':');
  if (exitCode !== 0 || uid === undefined || gid === undefined)
    throw new Error(`cannot look up user ${user}: ${stderr.trim() || 'getent returned no entry'}`);
  return { uid: Number(uid), gid: Number(gid) };
}
