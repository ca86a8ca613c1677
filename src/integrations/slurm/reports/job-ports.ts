// Finds the TCP ports on which a job listens on this node. It looks only when somebody asks.
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { type Listener, type Listeners, mostWanted } from '../../../model/job-ports.ts';
import { slurmQueryTimeoutMs } from '../limits.ts';
import { folders } from '../names.ts';

const options = { timeoutMs: slurmQueryTimeoutMs };
/** Each can cost the agent a read. Ray opens about one for each core. */
const socketsMax = 2000;
/** These listen for the job's own machinery: SLURM, the launchers of MPI with their PMIx, and the sshd of an editor. */
const helpers = /^(srun|salloc|slurmstepd|mpirun|mpiexec.*|orte(d|run)|prte(d|run)?|hydra_.*|sshd.*)$/;

interface Socket extends Omit<Listener, 'program'> {
  readonly inode: string;
}

async function socketsOf(host: Host, uid: number): Promise<Socket[]> {
  // Do not ask for the process names, because a user can choose them to look like any other field.
  const text = await runChecked(host, 'ss', ['-Hltne'], options);
  // ss prints no UID for root.
  const lines = text.matchAll(/^LISTEN +\d+ +\d+ +(\S+):(\d+) +\S+ +(?:uid:(\d+) )?ino:(\d+) /gm);
  return [...lines]
    .filter(([, , , owner = 0]) => Number(owner) === uid)
    .map(([, address = '', port, , inode = '']) => ({
      // Java binds an IPv4 address as ::ffff:127.0.0.1.
      address: address.replace(/%.*|[[\]]/g, '').replace(/^::ffff:(?=\d+\.)/, ''),
      port: Number(port),
      inode,
    }))
    .toSorted((a, b) => a.port - b.port);
}

async function processesOf(host: Host, job: string): Promise<readonly string[]> {
  // Each step has a socket here, and scontrol fails without one.
  if (!(await host.listFolder(folders.spool)).some(name => name.includes(`_${job}.`))) return [];
  const text = await runChecked(host, 'scontrol', ['listpids', job], options);
  return text.match(/^\d+(?= )/gm) ?? [];
}

/** Resolves with one of the processes for each socket that any of them has open, by inode. */
async function holdersOf(host: Host, sockets: readonly Socket[], pids: readonly string[]) {
  const matches = sockets.flatMap(({ inode }) => ['-o', '-lname', `socket:\\[${inode}\\]`]).slice(1);
  const args = ['-files0-from', '-', '-maxdepth', '1', '(', ...matches, ')', '-printf', '%l %h\\n'];
  const input = pids.map(pid => `/proc/${pid}/fd`).join('\0');
  // find fails if a process exits during the search, but still lists the others.
  const text = await runChecked(host, 'find', args, { ...options, input, accepted: [0, 1] });
  const lines = text.matchAll(/^socket:\[(\d+)\] \/proc\/(\d+)\/fd$/gm);
  // The first one is usually the parent, which has opened the socket.
  return new Map([...lines].toReversed().map(([, inode, pid]) => [inode, pid]));
}

/** Empty if the process has just ended. */
const programOf = (host: Host, pid: string) =>
  textOrEmpty(host, `/proc/${pid}/comm`).then(
    text => text.trim(),
    error => {
      if (error.code === 'ESRCH') return '';
      throw error;
    },
  );

/** @throws Error if it cannot tell */
export async function jobPorts(
  host: Host,
  { id, uid }: { readonly id: string; readonly uid: number },
): Promise<Listeners> {
  const sockets = await socketsOf(host, uid);
  if (sockets.length > socketsMax) throw new Error(`UID ${uid} listens on more than ${socketsMax} ports`);
  const pids = sockets.length > 0 ? await processesOf(host, id) : [];
  if (pids.length === 0) return { listeners: [], others: 0 };
  const holders = await holdersOf(host, sockets, pids);
  const byPort = new Map<number, Listener>();
  for (const { address, port, inode } of sockets) {
    const pid = holders.get(inode);
    if (pid === undefined) continue;
    const program = await programOf(host, pid);
    // Many servers have a socket for each family. Members usually have an IPv4 address.
    const isBetter = !byPort.has(port) || !address.includes(':');
    if (isBetter && !helpers.test(program)) byPort.set(port, { address, port, program });
  }
  const listeners = mostWanted([...byPort.values()]);
  return { listeners, others: byPort.size - listeners.length };
}
