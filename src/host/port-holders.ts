// Takes a port of the cluster back from an ordinary user. systemd normally stops users from binding these ports (see reservation.ts).
// A user can still hold one if the program is older than the reservation, or if systemd was built without BPF, as in Debian 12.
import { textOf, textOrEmpty } from './file-text.ts';
import { entriesOf } from './getent.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs, firstUserId, portReleaseMs, portReleasePollMs, portRetakenMs } from './limits.ts';
import { readScript } from './scripts.ts';
import { runAsUser } from './systemd.ts';
import { waitUntil } from './wait-until.ts';

const options = { timeoutMs: commandTimeoutMs };
const releaseTimes = { timeoutMs: portReleaseMs, pollMs: portReleasePollMs };
const evictionsFolder = '/run/clusteros/evictions';

/**
 * Kills the processes of ordinary users that hold one of these TCP ports. Call this right before starting the daemon that needs the
 * ports. Programs of root and of system accounts are left alone, so the daemon can still fail with "address in use".
 */
export async function evictUsers(host: Host, ports: readonly number[]): Promise<void> {
  const sockets = await userSockets(host, ports);
  // One program often has two sockets on a port, for IPv4 and for IPv6.
  for (const [name, held] of Map.groupBy(sockets, ({ uid, port }) => `${uid}-${port}`)) {
    const [{ uid, port } = { uid: 0, port: 0 }] = held;
    const inodes = held.map(({ inode }) => inode);
    const report = (victims: string) => {
      const message = `killing ${victims} of UID ${uid}: port ${port} belongs to the cluster`;
      return host.run('logger', ['--tag=clusteros', '--priority=auth.warning', message], options);
    };
    const isRepeated = await recordEviction(host, name);
    const links = inodes.map(inode => `socket:\\[${inode}\\]`);
    // Spare other users, because the owner can pass a socket to their programs.
    for (const pid of await processesWith(host, links, each => each === uid)) {
      await report(`process ${pid}`);
      await host.signal(pid, 'SIGKILL');
    }
    const isFree = async () => !(await userSockets(host, [port])).some(({ inode }) => inodes.includes(inode));
    if (!isRepeated && (await waitUntil(host, releaseTimes, isFree))) continue;
    // The user's program starts the listener again, or hides its socket.
    await report('all processes');
    await runAsUser(
      host,
      [`--reuid=${uid}`, 'sh', '-c', readScript(new URL('./kill-all.sh', import.meta.url))],
      options,
    );
    await waitUntil(host, releaseTimes, async () => (await userSockets(host, [port])).length === 0);
  }
}

async function userSockets(host: Host, ports: readonly number[]) {
  if (ports.length === 0) return [];
  const filter = ports.map(port => `sport = :${port}`).join(' or ');
  // Do not ask for the process names, because a user can choose them to look like any other field.
  const { stdout } = await host.run('ss', ['-Hnaet', filter], options);
  // ss prints no UID for root.
  const rootListeners = stdout.matchAll(/^LISTEN +(?:\S+ +){2}\S+:(\d+) +\S+ +ino:/gm);
  const portsOfRoot = new Set([...rootListeners].map(([, port]) => Number(port)));
  const sockets = [...stdout.matchAll(/^(\S+) +(?:\S+ +){2}\S+:(\d+) [^/\n]* uid:(\d+) ino:(\d+) /gm)]
    .map(([, state, port, uid, inode]) => ({
      state,
      port: Number(port),
      uid: Number(uid),
      inode: Number(inode),
    }))
    .filter(({ uid, inode }) => uid >= firstUserId && inode > 0)
    // A connection that nfsd has accepted carries the UID of the user whom that thread has served last.
    .filter(({ state, port }) => state === 'LISTEN' || !portsOfRoot.has(port));
  if (sockets.length === 0) return [];
  const [[, , slurmUid] = []] = await entriesOf(host, 'passwd', ['slurm']);
  return sockets.filter(({ uid }) => uid !== Number(slurmUid));
}

/** Returns true if the same user lost the same port a moment ago. The record is a file, because the agent itself may need the port. */
async function recordEviction(host: Host, name: string): Promise<boolean> {
  const file = `${evictionsFolder}/${name}`;
  const nowMs = Number.parseFloat(await textOrEmpty(host, '/proc/uptime')) * 1000;
  const lastMs = Number(await textOf(host, file));
  await host.ensureFolder(evictionsFolder, { mode: 0o700 });
  await host.writeFile(file, String(nowMs), { mode: 0o600 });
  return nowMs - lastMs < portRetakenMs;
}

/**
 * Returns the processes of ordinary users that have one of these files open, or use it as their working directory.
 * @param targets patterns for find(1) `-lname`
 */
export async function processesWith(
  host: Host,
  targets: readonly string[],
  isUser = (uid: number) => uid >= firstUserId,
): Promise<readonly number[]> {
  const pids = (await host.listFolder('/proc')).filter(name => /^\d+$/.test(name));
  const links = pids.flatMap(pid => [`/proc/${pid}/fd`, `/proc/${pid}/cwd`]);
  const matches = targets.flatMap(target => ['-o', '-lname', target]).slice(1);
  const args = ['-files0-from', '-', '-maxdepth', '1', '(', ...matches, ')', '-print'];
  // find fails if a process exits during the search, but still lists the others.
  const { stdout } = await host.run('find', args, { ...options, input: links.join('\0') });
  const found: number[] = [];
  for (const pid of new Set(stdout.match(/(?<=^\/proc\/)\d+/gm))) {
    const status = await textOrEmpty(host, `/proc/${pid}/status`);
    if (isUser(Number(/^Uid:\s+(\d+)/m.exec(status)?.[1]))) found.push(Number(pid));
  }
  return found;
}
