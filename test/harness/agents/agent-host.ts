// Starts ClusterOS agents on machines, reads their logs, and runs clusterctl. A host with systemd must have the package. Other machines run the
// commands in bin/.
import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import type { Child, Exit } from '../lab/child.ts';
import { Host } from '../lab/host.ts';
import { agentReadyTimeoutMs, agentStopTimeoutMs, clusterctlTimeoutMs } from '../lab/limits.ts';
import type { Machine } from '../lab/machine.ts';
import { waitFor } from '../wait-for.ts';
import { signalUnit, startUnit } from './agent-unit.ts';

const peerPort = 7443;

/** One line of an agent's log. */
export interface AgentEvent {
  readonly event: string;
  /** Wall-clock time in milliseconds since 1970. */
  readonly atMs: number;
  /** The message in plain text. */
  readonly text: string;
  /** Name of the member that the event is about; empty if the event is not about a member. */
  readonly member: string;
  /** All fields of the log line. */
  readonly fields: Readonly<Record<string, unknown>>;
}

export interface AgentOptions {
  /** HOST:PORT of each peer. The agent's own address may be included. */
  readonly peers: readonly string[];
  /** Cluster key. All agents of a cluster need the same key. Default: one key per test process. */
  readonly clusterKey?: string;
  /** Additional settings, keyed by their dotted names, such as `{ 'integrations.slurm.enabled': false }`. */
  readonly settings?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string>>;
  /** Path of another version of node-agent. */
  readonly program?: string;
}

const ownClusterKey = newClusterKey();

/** Returns a new cluster key in the format of a key file: 32 random bytes in base64. */
export function newClusterKey(): string {
  return `${randomBytes(32).toString('base64')}\n`;
}

/** Returns the address on which a machine's agent listens for peers. */
export function peerAddress({ ip }: Machine): string {
  return `${ip}:${peerPort}`;
}

const hasSystemd = (machine: Machine): machine is Host => machine instanceof Host && machine.hasSystemd;

export class RunningAgent {
  readonly machine: Machine;
  /** Has the agent's output and exit code. To send a signal, use {@link kill}. */
  readonly child: Child;
  /** Events since the agent started. */
  readonly events: AgentEvent[] = [];
  readonly #listeners = new Set<(event: AgentEvent) => void>();

  constructor(machine: Machine, child: Child) {
    this.machine = machine;
    this.child = child;
    const take = (line: string) => {
      const event = eventFrom(line);
      if (event === undefined) return;
      this.events.push(event);
      for (const listener of this.#listeners) listener(event);
    };
    for (const line of child.stdout) take(line);
    child.onLine(take);
  }

  /** Calls the listener for all past and future events. */
  onEvent(listener: (event: AgentEvent) => void): void {
    for (const event of this.events) listener(event);
    this.#listeners.add(listener);
  }

  /**
   * Waits for an event with this name and, if given, this member. Returns immediately if the event has already happened. `since` is an
   * index into `events`: earlier events are ignored.
   */
  async untilEvent(
    event: string,
    {
      member,
      since = 0,
      timeoutMs = agentReadyTimeoutMs,
    }: { member?: string; since?: number; timeoutMs?: number } = {},
  ) {
    const isIt = (each: AgentEvent) =>
      each.event === event && (member === undefined || each.member === member);
    return await waitFor(() => this.events.slice(since).find(isIt), {
      timeoutMs,
      what: `${event} ${member ?? ''} on ${this.machine.name}`,
      explain: () => this.logTail(),
    });
  }

  kill(signal: NodeJS.Signals): boolean {
    return hasSystemd(this.machine) ? signalUnit(this.machine, signal) : this.child.kill(signal);
  }

  /** Stops the agent with SIGTERM, and with SIGKILL if that takes too long. @returns its exit status */
  async stop(): Promise<Exit> {
    this.kill('SIGTERM');
    const timer = setTimeout(() => this.kill('SIGKILL'), agentStopTimeoutMs);
    const exit = await this.child.exited;
    clearTimeout(timer);
    return exit;
  }

  async crash(): Promise<Exit> {
    this.kill('SIGKILL');
    return await this.child.exited;
  }

  /** Returns the last lines of the agent's log, for error messages. */
  logTail(lines = 15): string {
    const words = this.child.stdout.slice(-lines).map(line => {
      const event = eventFrom(line);
      return event === undefined
        ? line
        : `${new Date(event.atMs).toISOString().slice(11, 23)} ${event.event} ${event.text}`;
    });
    return [`last lines of the agent on ${this.machine.name}:`, ...words].join('\n  ');
  }
}

/**
 * Writes node.yaml and the cluster key, starts the agent, and waits until it is listening. Call this function again to restart an agent
 * that has ended. The agent keeps its data.
 * @throws Error with the last lines of the agent's log if it exits or takes too long
 */
export async function startAgent(
  machine: Machine,
  { peers, clusterKey = ownClusterKey, settings = {}, env = {}, program }: AgentOptions,
): Promise<RunningAgent> {
  const { paths } = machine;
  const values = {
    name: machine.name,
    bind: peerAddress(machine),
    peers: [...peers],
    dataDir: paths.dataDir,
    clusterKey: paths.clusterKey,
    'admin.socket': paths.socket,
    bootstrap: 'auto',
    'integrations.tailscale.enabled': false,
    'integrations.slurm.enabled': 'auto',
    ...settings,
  };
  machine.writeFile(paths.config, stringify(nested(values)));
  machine.writeFile(paths.clusterKey, clusterKey, { mode: 0o600 });
  const argv = [program ?? 'node-agent', 'start', '--foreground', '--config', paths.config];
  const child = hasSystemd(machine)
    ? await startUnit(machine, env, program)
    : await machine.spawn(argv, { logFile: paths.log, env });
  const agent = new RunningAgent(machine, child);
  const hasStarted = () => agent.events.some(({ event }) => event === 'agent.started');
  await waitFor(() => hasStarted() || !child.isRunning, {
    timeoutMs: agentReadyTimeoutMs,
    what: `the agent on ${machine.name} to listen`,
    explain: () => agent.logTail(),
  });
  if (!hasStarted()) throw new Error(`the agent on ${machine.name} exited immediately\n${agent.logTail()}`);
  return agent;
}

/** Starts an agent on each machine. Each agent gets the addresses of all machines as peers. */
export async function startAgents(
  machines: readonly Machine[],
  options: Omit<AgentOptions, 'peers'> = {},
): Promise<RunningAgent[]> {
  const peers = machines.map(peerAddress);
  return await Promise.all(machines.map(machine => startAgent(machine, { ...options, peers })));
}

/** Runs clusterctl on the machine and returns its output. @throws Error with the output if the exit code is not 0 */
export async function clusterctlText(
  machine: Machine,
  args: readonly string[],
  timeoutMs = clusterctlTimeoutMs,
): Promise<string> {
  const argv = ['clusterctl', ...args];
  const env = { CLUSTERCTL_ENDPOINT: `unix:${machine.paths.socket}` };
  const { exitCode, stdout, stderr } = await machine.run(argv, { timeoutMs, env });
  if (exitCode !== 0)
    throw new Error(
      `"clusterctl ${args.join(' ')}" failed on ${machine.name} with exit code ${exitCode}\n${stdout}${stderr}`,
    );
  return stdout;
}

/** Runs clusterctl with `-o json` and returns the parsed output. @throws Error like {@link clusterctlText} */
export async function clusterctl(
  machine: Machine,
  args: readonly string[],
  timeoutMs = clusterctlTimeoutMs,
): Promise<unknown> {
  return JSON.parse(await clusterctlText(machine, [...args, '-o', 'json'], timeoutMs));
}

/** Waits with `clusterctl wait` until all conditions hold, such as `healthy` or `members=3`. @throws Error like {@link clusterctlText} */
export async function untilCluster(
  machine: Machine,
  seconds: number,
  ...conditions: string[]
): Promise<void> {
  const wanted = conditions.flatMap(each => ['--for', each]);
  await clusterctlText(machine, ['wait', ...wanted, '--timeout', `${seconds}s`], (seconds + 10) * 1000);
}

/** A member as `clusterctl members` lists it. */
export interface MemberRow {
  readonly id: string;
  readonly name: string;
  readonly state: string;
  readonly role: string;
  readonly epoch: number;
  readonly address: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly facts: { readonly cores: number; readonly kernel: string };
  readonly services: readonly { readonly service: string; readonly role: string; readonly state: string }[];
}

export const membersOn = async (machine: Machine) => (await clusterctl(machine, ['members'])) as MemberRow[];

function eventFrom(line: string): AgentEvent | undefined {
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(line) as Record<string, unknown>;
  } catch {
    return undefined;
  }
  const { event, time, msg, member } = fields;
  if (typeof event !== 'string') return undefined;
  return {
    event,
    atMs: Date.parse(String(time)),
    text: String(msg ?? ''),
    member: String(member ?? ''),
    fields,
  };
}

function nested(values: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const root: Record<string, unknown> = {};
  for (const [path, value] of Object.entries(values)) {
    const names = path.split('.');
    const last = names.pop() ?? '';
    let at = root;
    for (const name of names) {
      at[name] ??= {};
      at = at[name] as Record<string, unknown>;
    }
    at[last] = value;
  }
  return root;
}
