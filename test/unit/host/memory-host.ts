// A fake of Host, which keeps files in memory and runs functions instead of programs. Also contains a small model of munge and SLURM. Uses
// no timers, random numbers or real processes.
import type { Host, Outcome, Ownership, RunOptions } from '../../../src/host/host.ts';
import { systemdPrograms } from './memory-systemd.ts';

export interface MemoryFile {
  readonly content: Uint8Array;
  readonly mode: number;
  readonly owner: string;
}

export type Program = (
  args: readonly string[],
  host: MemoryHost,
  input: string,
  env?: RunOptions['env'],
) => Partial<Outcome>;

export class MemoryHost implements Host {
  readonly files = new Map<string, MemoryFile>();
  readonly folders = new Map<string, Ownership>();
  /** Installed programs, by name. */
  readonly programs = new Map<string, Program>(Object.entries(systemdPrograms()));
  /** PID → name of the running process. */
  readonly processes = new Map<number, string>();
  /** Every command that was run, in order. */
  readonly commands: string[] = [];
  /** IP address → network interface. */
  readonly interfaces = new Map([['127.0.0.1', 'lo']]);
  /** Returns whether this machine can connect to the address. */
  accepting: (ip: string, port: number) => boolean = () => false;
  /** IP address → round-trip time in milliseconds. */
  readonly distances = new Map<string, number>();
  /** User name → UID. */
  readonly users = new Map<string, number>([['games', 5]]);
  /** Free space on the disk with slurmctld's state. */
  freeBytes = 2 ** 30;
  /** Seconds by which this machine's clock is ahead of the others. */
  clockAheadS = 0;
  /** The key that munged read when it started. */
  mungedKey: Uint8Array | undefined;
  onWrite: (path: string) => void = () => {};
  #lastPid = 100;

  async run(
    program: string,
    args: readonly string[],
    { input = '', env }: Partial<RunOptions> = {},
  ): Promise<Outcome> {
    this.commands.push([program, ...args].join(' '));
    return this.runNow([program, ...args], input, env);
  }

  /** Like `run`, for a fake that starts another program. Does not record the command. */
  runNow([program = '', ...args]: readonly string[], input = '', env?: RunOptions['env']): Outcome {
    const found = this.programs.get(program.replace(/^\/usr\/sbin\//, ''));
    if (!found) return { exitCode: 127, stdout: '', stderr: `spawn ${program} ENOENT` };
    return { exitCode: 0, stdout: '', stderr: '', ...found(args, this, input, env) };
  }

  async which(program: string): Promise<string | undefined> {
    return this.programs.has(program) ? `/usr/sbin/${program}` : undefined;
  }

  async readFile(path: string): Promise<Uint8Array | undefined> {
    return this.files.get(path)?.content;
  }

  async versionOf(path: string): Promise<string> {
    return String(this.files.get(path)?.content ?? (await this.listFolder(path)));
  }

  async roundTripMs(ip: string): Promise<number | undefined> {
    return this.distances.get(ip);
  }

  async readEnd(path: string, bytesMax: number, from = 0) {
    const content = this.files.get(path)?.content ?? new Uint8Array();
    const size = content.length;
    const start = Math.max(size - bytesMax, from > size ? 0 : from);
    return { text: new TextDecoder().decode(content.subarray(start)), size };
  }

  async emptyFile(path: string): Promise<void> {
    const file = this.files.get(path);
    if (file) this.files.set(path, { ...file, content: new Uint8Array() });
  }

  async listFolder(path: string): Promise<readonly string[]> {
    const inside = `${path}/`;
    const names = [...this.files.keys(), ...this.folders.keys()]
      .filter(each => each.startsWith(inside))
      .map(each => each.slice(inside.length).split('/')[0] ?? '');
    return [...new Set(names)].sort();
  }

  async writeFile(
    path: string,
    content: string | Uint8Array,
    { mode, owner = 'root' }: Ownership,
  ): Promise<void> {
    const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : Uint8Array.from(content);
    this.files.set(path, { content: bytes, mode, owner });
    this.onWrite(path);
  }

  async rename(from: string, to: string): Promise<void> {
    const file = this.files.get(from);
    if (file) {
      this.files.delete(from);
      this.files.set(to, file);
      return;
    }
    for (const each of [this.files, this.folders] as Map<string, never>[])
      for (const [path, thing] of [...each]) {
        if (path !== from && !path.startsWith(`${from}/`)) continue;
        each.delete(path);
        each.set(`${to}${path.slice(from.length)}`, thing);
      }
  }

  async removeFile(path: string): Promise<void> {
    this.files.delete(path);
  }

  async ensureFolder(path: string, ownership: Ownership): Promise<void> {
    this.folders.set(path, ownership);
  }

  async roomIn(folder: string): Promise<number | undefined> {
    return this.folders.has(folder) ? this.freeBytes : undefined;
  }

  async sizeOf(folder: string) {
    return this.folders.has(folder) ? { bytes: 100 * 2 ** 30, freeInodeShare: 0.9 } : undefined;
  }

  async runningPid(pidFile: string, program: string): Promise<number | undefined> {
    const pid = Number.parseInt(this.text(pidFile), 10);
    return this.processes.get(pid) === program ? pid : undefined;
  }

  async isRunning(pid: number, program: string): Promise<boolean> {
    return this.processes.get(pid) === program;
  }

  interfaceWith(ip: string): string | undefined {
    return this.interfaces.get(ip);
  }

  ipv6AddressesOf(): readonly string[] {
    return [];
  }

  addresses(): readonly string[] {
    return [...this.interfaces.keys()].filter(ip => !ip.startsWith('127.'));
  }

  async accepts(ip: string, port: number): Promise<boolean> {
    return this.accepting(ip, port);
  }

  async signal(pid: number, name: string): Promise<boolean> {
    const stat = `/proc/${pid}/stat`;
    if (name === 'SIGSTOP' && this.processes.has(pid))
      this.put(stat, `${pid} (${this.processes.get(pid)}) T 1`);
    // A paused process does not handle SIGTERM.
    const survives = name === 'SIGHUP' || (name !== 'SIGKILL' && this.files.has(stat));
    return survives ? this.processes.has(pid) : this.processes.delete(pid);
  }

  async pause(): Promise<void> {}

  text(path: string): string {
    return new TextDecoder().decode(this.files.get(path)?.content ?? new Uint8Array());
  }

  put(path: string, content: string): void {
    this.files.set(path, { content: new TextEncoder().encode(content), mode: 0o644, owner: 'root' });
  }

  /** Starts a daemon, and writes its PID to `pidFile`. */
  startProcess(name: string, pidFile: string): number {
    this.#lastPid += 1;
    this.processes.set(this.#lastPid, name);
    this.put(pidFile, `${this.#lastPid}\n`);
    return this.#lastPid;
  }

  /** PID of a running program; undefined if it is not running. */
  pidOf(name: string): number | undefined {
    return [...this.processes].find(([, each]) => each === name)?.[0];
  }

  runs(name: string): boolean {
    return this.pidOf(name) !== undefined;
  }

  kill(name: string): void {
    for (const [pid, each] of this.processes) if (each === name) this.processes.delete(pid);
  }

  /** Reboots the machine, which ends all processes and deletes the files in /run. */
  reboot(): void {
    this.processes.clear();
    for (const path of this.files.keys()) if (path.startsWith('/run/')) this.files.delete(path);
  }
}

/** The messages of SLURM and munge when they cannot reach a daemon. */
const noMunge = 'Munge encode failed: Failed to access "/run/munge/munge.socket.2" (Did you start munged?)';
const noController = 'slurm_load_jobs error: Unable to contact slurm controller (connect failure)';
const zeroBytes = 'slurm_load_node error: Zero Bytes were transmitted or received';
const refuse = (stderr: string): Partial<Outcome> => ({ exitCode: 1, stderr });

/** slurmctld saves each node in a file with lines such as `RealMemory=1`. */
const nodesFolder = '/var/lib/slurm/slurmctld/nodes/';
/** The keys of a node that scontrol can change. */
const nodeKeys = ['NodeAddr', 'Reason', 'AvailableFeatures', 'Comment'];

/** The machines of one SLURM cluster, and the network between them. */
export class SlurmWorld {
  readonly hosts = new Map<string, MemoryHost>();
  /** Job ID → name of the node on which the job runs. */
  readonly jobs = new Map<number, string>();
  /** Name of a partition that selects its nodes by tags → names of these nodes. */
  readonly partitions = new Map<string, string>();
  /** UIDs of the users with jobs in the queue. */
  readonly uids: number[] = [];

  /** Adds a machine on which munge and SLURM are installed. */
  addHost(name: string, ip: string): MemoryHost {
    const host = new MemoryHost();
    this.hosts.set(ip, host);
    host.accepting = (there, port) => {
      const asked = there === '127.0.0.1' ? host : this.hosts.get(there);
      const daemon = { 6817: 'slurmctld', 6818: 'slurmd', 6819: 'slurmdbd' }[port];
      return daemon !== undefined && asked?.runs(daemon) === true;
    };
    supervise(host);
    host.folders.set('/var/lib/slurm', { mode: 0o755 });
    host.put('/proc/sys/kernel/hostname', `${name}\n`);
    host.put('/proc/sys/kernel/osrelease', '6.1.0-18-amd64\n');
    host.put('/proc/cpuinfo', 'processor\t: 0\nprocessor\t: 1\n');
    host.put('/proc/meminfo', 'MemTotal:        8137508 kB\n');
    host.put('/proc/uptime', '1000.00 2000.00\n');
    const programs: Readonly<Record<string, Program>> = {
      find: () => ({}),
      uname: () => ({ stdout: 'x86_64\n' }),
      ...mungePrograms(host),
      // Runs the script that supervises slurmctld.
      bash: args =>
        host.programs.get('slurmctld')?.(args.slice(args.lastIndexOf('slurmctld') + 1), host, '') ??
        refuse('no slurmctld'),
      slurmctld: args => this.#slurmctld(host, name, args),
      slurmd: args => this.#slurmd(host, ip, args),
      squeue: args => this.#squeue(host, args),
      scontrol: args => this.#scontrol(host, args),
      // SLURM's commands parse the configuration before they contact a daemon.
      env: ([conf = '']) => {
        const [, key] = /^(Wrong\w*)=/m.exec(host.text(conf.slice(conf.indexOf('=') + 1))) ?? [];
        if (key === undefined) return {};
        return refuse(`scontrol: error: _parse_next_key: Parsing error at unrecognized key: ${key}\n`);
      },
      getent: ([, ...keys]) => {
        const found = [...host.users].filter(entry => entry.some(each => keys.includes(String(each))));
        const stdout = found.map(([user, uid]) => `${user}:x:${uid}:${uid}::/:/bin/sh\n`).join('');
        return { exitCode: found.length < keys.length ? 2 : 0, stdout };
      },
    };
    for (const [program, run] of Object.entries(programs)) host.programs.set(program, run);
    return host;
  }

  #slurmctld(host: MemoryHost, name: string, args: readonly string[]): Partial<Outcome> {
    if (args[0] === '-V') return { stdout: 'slurm-wlm 22.05.8\n' };
    const conf = host.text(args[args.indexOf('-f') + 1] ?? '');
    if (!conf.includes(`SlurmctldHost=${name}(`))
      return refuse(`fatal: This host (${name}/${name}) not a valid controller`);
    host.startProcess('slurmctld', '/run/slurmctld/slurmctld.pid');
    return {};
  }

  #slurmd(host: MemoryHost, ip: string, args: readonly string[]): Partial<Outcome> {
    if (args[0] === '-V') return { stdout: 'slurm-wlm 22.05.8\n' };
    if (args[0] === '-G') return {};
    const [, server = ''] = /SlurmctldHost=\S+\(([^)]*)\)/.exec(host.text('/etc/slurm/slurm.conf')) ?? [];
    const controller = this.hosts.get(server);
    if (!controller?.runs('slurmctld')) return refuse(noController);
    if (!trusts(controller, host)) return refuse(zeroBytes);
    host.startProcess('slurmd', '/run/slurmd.pid');
    // A known node keeps its recorded resources, even if slurmd now reports different ones.
    const record = `${nodesFolder}${args[args.indexOf('-N') + 1]}`;
    if (controller.files.has(record)) return {};
    const shape = args.includes('--conf') ? (args[args.indexOf('--conf') + 1] ?? '') : '';
    const given = (key: string) => new RegExp(`\\b${key}=(\\S+)`).exec(shape)?.[1];
    const lines = [
      `NodeAddr=${ip}`,
      `AvailableFeatures=${given('Feature') ?? '(null)'}`,
      `Gres=${given('Gres') ?? '(null)'}`,
      `RealMemory=${given('RealMemory') ?? 1}`,
    ];
    controller.put(record, lines.join('\n'));
    return {};
  }

  #squeue(host: MemoryHost, args: readonly string[]): Partial<Outcome> {
    if (!host.runs('munged')) return refuse(noMunge);
    const node = args[args.indexOf('--nodelist') + 1];
    const running = [...this.jobs].filter(([, where]) => where === node);
    if (args.includes('--nodelist')) return { stdout: running.map(([id]) => `${id} games\n`).join('') };
    if (!host.runs('slurmctld')) return refuse(noController);
    return args.includes('%U') ? { stdout: this.uids.map(uid => `${uid}\n`).join('') } : {};
  }

  #scontrol(host: MemoryHost, args: readonly string[]): Partial<Outcome> {
    const controller = [...this.hosts.values()].find(each => each.runs('slurmctld'));
    if (!controller || !host.runs('munged')) return refuse(noController);
    if (!trusts(controller, host)) return refuse(zeroBytes);
    if (args.at(-1) === 'nodes') {
      const paths = [...controller.files.keys()].filter(path => path.startsWith(nodesFolder));
      return { stdout: paths.map(path => this.#nodeLine(controller, path)).join('') };
    }
    const [verb, subject = '', ...changes] = args;
    if (verb === 'requeue') {
      this.jobs.delete(Number(subject));
      return {};
    }
    if (subject.startsWith('partitionname=')) {
      this.partitions.set(subject.slice('partitionname='.length), changes[0]?.slice('nodes='.length) ?? '');
      return {};
    }
    const path = `${nodesFolder}${subject.startsWith('nodename=') ? subject.slice(9) : args.at(-1)}`;
    if (controller.text(path) === '') return refuse(`Node ${path} not found`);
    if (changes.includes('state=down'))
      for (const [id, node] of this.jobs) if (path === `${nodesFolder}${node}`) this.jobs.delete(id);
    if (verb === 'delete') controller.files.delete(path);
    else if (verb === 'update') updateNode(controller, path, changes);
    else return { stdout: this.#nodeLine(controller, path) };
    return {};
  }

  #nodeLine(controller: MemoryHost, path: string): string {
    const name = path.slice(nodesFolder.length);
    const keys = controller.text(path).replaceAll('\n', ' ');
    const [, address = ''] = /NodeAddr=(\S+)/.exec(keys) ?? [];
    const busy = [...this.jobs.values()].includes(name) ? 'MIXED' : 'IDLE';
    const up = this.hosts.get(address)?.runs('slurmd') === true;
    const state = `${up ? busy : 'DOWN'}${keys.includes('Reason=') ? '+DRAIN' : ''}+DYNAMIC_NORM`;
    const partitions = [...this.partitions].filter(([, nodes]) => nodes.split(',').includes(name));
    const places = partitions.map(([partition]) => partition).join(',');
    return `NodeName=${name} State=${state} Partitions=${places} ${keys}\n`;
  }
}

/** Models the supervisor of slurmctld, at the constant uptime of 1000 s. */
function supervise(host: MemoryHost): void {
  let ownToken = 0;
  host.onWrite = path => {
    if (path !== '/run/clusteros-slurmctld.lease') return;
    const [end = 0, token = 0] = host.text(path).split(' ').map(Number);
    if (token !== ownToken) host.kill('slurmctld');
    ownToken = token;
    const pid = host.pidOf('slurmctld') ?? 0;
    if (end > 100_000) host.files.delete(`/proc/${pid}/stat`);
    else void host.signal(pid, 'SIGSTOP');
  };
}

/** Applies changes such as `state=resume` to a node. */
function updateNode(controller: MemoryHost, path: string, changes: readonly string[]): void {
  const keyOf = (text: string) => text.slice(0, text.indexOf('='));
  const lines = new Map(
    controller
      .text(path)
      .split('\n')
      .map(line => [keyOf(line), line]),
  );
  for (const change of changes) {
    const key = nodeKeys.find(each => each.toLowerCase() === keyOf(change));
    const value = change.slice(change.indexOf('=') + 1);
    if (change === 'state=resume') lines.delete('Reason');
    else if (key === 'Reason') lines.set(key, `Reason=${value} [root@2026-11-23T12:00:00]`);
    else if (key !== undefined) lines.set(key, `${key}=${value}`);
  }
  controller.put(path, [...lines.values()].join('\n'));
}

function mungePrograms(host: MemoryHost): Readonly<Record<string, Program>> {
  const munge = () =>
    host.runs('munged') ? { stdout: `MUNGE:${host.mungedKey?.[0]}:${host.clockAheadS}:\n` } : refuse(noMunge);
  return {
    munged: () => ({}),
    munge,
    unmunge: (_args, _host, credential) => {
      const [, key, encodedS = 0] = credential.split(':').map(Number);
      if (key !== host.mungedKey?.[0]) return refuse('unmunge: Error: Invalid credential');
      const aheadS = host.clockAheadS - encodedS;
      if (Math.abs(aheadS) <= 300) return { stdout: 'STATUS:          Success (0)\n' };
      const status = aheadS > 0 ? 'Expired credential (15)' : 'Rewound credential (16)';
      const time = (seconds: number) => `2026-11-26 21:27:37 +0000 (${1_795_728_457 + seconds})`;
      const times = `ENCODE_TIME:     ${time(encodedS)}\nDECODE_TIME:     ${time(host.clockAheadS)}\n`;
      return { exitCode: aheadS > 0 ? 15 : 16, stdout: `STATUS:          ${status}\n${times}` };
    },
    setpriv: args => {
      if (args[2] === '--init-groups' || args[2] === '--groups=slurm')
        return host.programs.get(args[3] ?? '')?.(args.slice(4), host, '') ?? refuse(`no ${args[3]}`);
      if (!args.includes('munged')) return munge();
      // munged reads its key only when it starts.
      host.mungedKey = host.files.get('/etc/munge/munge.key')?.content;
      host.startProcess('munged', '/run/munge/munged.pid');
      return {};
    },
  };
}

/** Returns whether the two machines accept each other's credentials. */
function trusts(a: MemoryHost, b: MemoryHost): boolean {
  const [left, right] = [a, b].map(({ mungedKey }) => mungedKey);
  const isSameKey = left !== undefined && right !== undefined && Buffer.compare(left, right) === 0;
  return isSameKey && Math.abs(a.clockAheadS - b.clockAheadS) <= 300;
}
