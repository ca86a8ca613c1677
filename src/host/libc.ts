// What the agent needs from the C library, because Node.js does not offer them (docs/decisions/0025).
import { closeSync } from 'node:fs';
import { getSystemErrorName } from 'node:util';

const int = 'int32';
const size = 'uint64';
const pointer = 'pointer';
const definitions = {
  __errno_location: { return: pointer },
  pipe2: { arguments: [pointer, int], return: int },
  posix_spawn_file_actions_init: { arguments: [pointer], return: int },
  posix_spawn_file_actions_adddup2: { arguments: [pointer, int, int], return: int },
  posix_spawn_file_actions_addclosefrom_np: { arguments: [pointer, int], return: int },
  posix_spawn_file_actions_destroy: { arguments: [pointer], return: int },
  posix_spawnattr_init: { arguments: [pointer], return: int },
  posix_spawnattr_setflags: { arguments: [pointer, 'int16'], return: int },
  posix_spawnattr_setsigdefault: { arguments: [pointer, pointer], return: int },
  posix_spawnp: { arguments: [pointer, pointer, pointer, pointer, pointer, pointer], return: int },
  waitpid: { arguments: [int, pointer, int], return: int },
  getxattr: { arguments: [pointer, pointer, pointer, size], return: 'int64' },
  setxattr: { arguments: [pointer, pointer, pointer, size, int], return: int },
  malloc_trim: { arguments: [size], return: int },
  unshare: { arguments: [int], return: int },
  socket: { arguments: [int, int, int], return: int },
  getsockopt: { arguments: [int, int, int, pointer, pointer], return: int },
  sendto: { arguments: [int, pointer, size, int, pointer, 'uint32'], return: 'int64' },
} as const;

// The values are the same on amd64 and arm64.
const O_CLOEXEC = 0o2_000_000;
const O_NONBLOCK = 0o4000;
const POSIX_SPAWN_SETSIGDEF = 4;
const POSIX_SPAWN_SETSIGMASK = 8;
const WNOHANG = 1;
const CLONE_FS = 0x200;
const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const IPPROTO_TCP = 6;
const TCP_INFO = 11;
/** More than posix_spawnattr_t (336 bytes), posix_spawn_file_actions_t (80) and sigset_t (128) need. */
const opaqueBytes = 512;

function load() {
  const { emitWarning } = process;
  // Node.js warns that the module is experimental. The package pins its version.
  process.emitWarning = () => {};
  const ffi = process.getBuiltinModule('node:ffi');
  process.emitWarning = emitWarning;
  const c = ffi.dlopen('libc.so.6', definitions).functions;
  const attributes = Buffer.alloc(opaqueBytes);
  c.posix_spawnattr_init(attributes);
  // Node.js ignores SIGPIPE, which a program must not inherit. The mask is empty by default.
  c.posix_spawnattr_setsigdefault(attributes, Buffer.alloc(opaqueBytes, 0xff));
  c.posix_spawnattr_setflags(attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
  return { ffi, c, attributes, errno: c.__errno_location() };
}

let loaded: ReturnType<typeof load> | undefined;
const libc = () => {
  loaded ??= load();
  return loaded;
};

function systemError(call: string, errno = libc().ffi.getInt32(libc().errno)): NodeJS.ErrnoException {
  const code = getSystemErrorName(-errno);
  return Object.assign(new Error(`${call}: ${code}`), { code });
}

/** A list of strings as in execve(2). The pointers and the strings are in one buffer, so that they live equally long. */
function stringList(strings: readonly string[]): Buffer {
  if (strings.some(each => each.includes('\0'))) throw new Error('an argument contains a null byte');
  const texts = Buffer.from(strings.map(each => `${each}\0`).join(''));
  let offset = 8 * (strings.length + 1);
  const list = Buffer.alloc(offset + texts.length);
  texts.copy(list, offset);
  const base = libc().ffi.getRawPointer(list);
  strings.forEach((each, at) => {
    list.writeBigUInt64LE(base + BigInt(offset), 8 * at);
    offset += Buffer.byteLength(each) + 1;
  });
  return list;
}

export interface Spawned {
  readonly pid: number;
  /** This process's ends of the three pipes. The caller must close them, and collect the child with {@link exitCodeOf}. */
  readonly fds: readonly [stdin: number, stdout: number, stderr: number];
}

/**
 * Starts a program with posix_spawnp(3). It gets three pipes and no other descriptor, even if another thread is just opening one.
 * @param env each variable as NAME=VALUE
 * @throws Error with a `code` such as ENOENT
 */
export function spawn(argv: readonly string[], env: readonly string[]): Spawned {
  const { c, attributes } = libc();
  const actions = Buffer.alloc(opaqueBytes);
  const numbers = new Int32Array(2);
  const ours: number[] = [];
  const theirs: number[] = [];
  c.posix_spawn_file_actions_init(actions);
  try {
    for (const target of [0, 1, 2]) {
      if (c.pipe2(numbers, O_CLOEXEC) !== 0) throw systemError('pipe');
      const [reading = 0, writing = 0] = numbers;
      ours.push(target === 0 ? writing : reading);
      theirs.push(target === 0 ? reading : writing);
      c.posix_spawn_file_actions_adddup2(actions, theirs[target] ?? 0, target);
    }
    c.posix_spawn_file_actions_addclosefrom_np(actions, 3);
    const program = Buffer.from(`${argv[0]}\0`);
    const errno = c.posix_spawnp(numbers, program, actions, attributes, stringList(argv), stringList(env));
    if (errno !== 0) throw systemError(`cannot start ${argv[0]}`, errno);
    return { pid: numbers[0] ?? 0, fds: ours.splice(0) as [number, number, number] };
  } finally {
    c.posix_spawn_file_actions_destroy(actions);
    for (const fd of [...ours, ...theirs]) closeSync(fd);
  }
}

/** Collects a child that has ended (waitpid(2)). Returns -1 if a signal has killed it, and undefined while it runs. */
export function exitCodeOf(pid: number): number | undefined {
  const result = new Int32Array([-1]);
  if (libc().c.waitpid(pid, result, WNOHANG) === 0) return undefined;
  const [status = -1] = result;
  return (status & 0x7f) === 0 ? (status >> 8) & 0xff : -1;
}

/** From now on, a umask that this thread sets does not affect the threads that exist already (unshare(2)). A container may forbid that. */
export const separateUmask = (): boolean => libc().c.unshare(CLONE_FS) === 0;

/** Gives memory that has been freed back to the kernel. Otherwise, the C library keeps most of it after a busy moment (malloc_trim(3)). */
export const trimMemory = (): void => void libc().c.malloc_trim(0n);

/**
 * Sends a datagram to a Unix socket, without waiting.
 * @param path starts with @ for the abstract namespace (unix(7))
 * @throws Error with a `code` such as ECONNREFUSED
 */
export function sendDatagram(path: string, text: string): void {
  const { c } = libc();
  const address = Buffer.concat([Buffer.of(AF_UNIX, 0), Buffer.from(path.replace(/^@/, '\0'))]);
  const message = Buffer.from(text);
  const fd = c.socket(AF_UNIX, SOCK_DGRAM | O_CLOEXEC | O_NONBLOCK, 0);
  if (fd < 0) throw systemError('socket');
  try {
    if (c.sendto(fd, message, BigInt(message.length), 0, address, address.length) < 0)
      throw systemError(`cannot send to ${path}`);
  } finally {
    closeSync(fd);
  }
}

/** The round-trip time of a TCP connection in milliseconds, as the kernel has measured it (tcp(7), TCP_INFO); undefined if it has not. */
export function roundTripOf(fd: number): number | undefined {
  const info = new Uint32Array(18);
  libc().c.getsockopt(fd, IPPROTO_TCP, TCP_INFO, info, Uint32Array.of(info.byteLength));
  // The field tcpi_rtt is in microseconds.
  return (info[17] ?? 0) / 1000 || undefined;
}

/** Copies an extended attribute (xattr(7)) of up to 4 KiB. Does nothing if `from`, or its file system, has none. @throws Error with a code */
export function copyAttribute(from: Buffer, to: Buffer, name: string): void {
  const terminated = (text: Buffer) => Buffer.concat([text, Buffer.alloc(1)]);
  const key = terminated(Buffer.from(name));
  const value = Buffer.alloc(4096);
  const length = libc().c.getxattr(terminated(from), key, value, BigInt(value.length));
  if (length < 0) {
    const error = systemError('getxattr');
    if (error.code !== 'ENODATA' && error.code !== 'ENOTSUP') throw error;
  } else if (libc().c.setxattr(terminated(to), key, value, length, 0) !== 0) throw systemError('setxattr');
}
