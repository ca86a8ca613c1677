// A simulated machine, and the environment in which its agent runs.
import type { Agent } from '../../src/agent/agent.ts';
import type { Environment } from '../../src/agent/runtime/environment.ts';
import type { Host } from '../../src/host/host.ts';
import { MemoryHost } from '../unit/host/memory-host.ts';
import type { Watched } from './checkers.ts';
import type { VirtualDisk } from './disk.ts';
import { sealOf } from './seal.ts';
import type { Timeline } from './timeline.ts';

export class Machine implements Watched {
  readonly id: string;
  readonly name: string;
  address: string;
  /** The cluster key. Machines with different keys refuse each other. */
  key = 'the cluster key';
  epoch = 0;
  readonly disk: VirtualDisk;
  readonly host: Host | undefined;
  agent: Agent | undefined;
  /** The error with which the last agent process exited; undefined if it is running or was stopped. */
  fatal: unknown;
  /** Latest cluster version that the agent supports; default: the current version. */
  clusterVersion: number | undefined;
  /** Difference between the machine's wall clock and the correct time. */
  wallOffsetMs = 0;
  /** Configured peer addresses; default: the addresses of all other machines. */
  peers: readonly string[] | undefined;
  crash: () => void = () => {};
  /** Timers and events that wait while the process is frozen; undefined while it runs. */
  backlog: { readonly timers: (() => void)[]; readonly events: (() => void)[] } | undefined;

  constructor(id: string, name: string, address: string, disk: VirtualDisk, host: Host | undefined) {
    this.id = id;
    this.name = name;
    this.address = address;
    this.disk = disk;
    this.host = host;
  }

  /** True while the node believes that it is the leader. */
  get leads(): boolean {
    return this.agent?.leadership.role === 'leader';
  }
  /** The current term, as far as the node knows; undefined while the node is off. */
  get term(): number | undefined {
    return this.agent?.leadership.term;
  }
  /** The voters, as far as the node knows; empty while the node is off. */
  get voters(): readonly string[] {
    return this.agent?.configuration.voters ?? [];
  }
}

/** Creates the environment of one agent process. Its timers and events wait while the process is frozen. */
export function environmentOf(
  machine: Machine,
  { timeline, random }: { readonly timeline: Timeline; readonly random: () => number },
  transport: Environment['transport'],
  isAlive: () => boolean,
): Environment {
  return {
    nowMs: () => timeline.nowMs,
    wallMs: () => 1_700_000_000_000 + Math.floor(timeline.nowMs) + machine.wallOffsetMs,
    random: random,
    secretBytes: count => Uint8Array.from({ length: count }, () => Math.floor(random() * 256)),
    setTimer: (delayMs, run) => {
      let due = true;
      const fire = () => {
        if (!isAlive() || !due) return;
        if (machine.backlog) machine.backlog.timers.push(fire);
        else run();
      };
      const cancel = timeline.after(delayMs, fire);
      return () => {
        due = false;
        cancel();
      };
    },
    seal: sealOf(machine.id),
    transport: {
      ...transport,
      open: (greeting, onEvent) =>
        transport.open(greeting, event => {
          if (machine.backlog) machine.backlog.events.push(() => isAlive() && onEvent(event));
          else onEvent(event);
        }),
    },
    tableStore: machine.disk.tableStore(),
    logStore: machine.disk.logStore(),
    logDisk: machine.disk.logDisk(),
    host: whileAlive(machine.host ?? new MemoryHost(), isAlive),
  };
}

/** These methods return no promise, and change nothing. */
const synchronous: ReadonlySet<PropertyKey> = new Set<keyof Host>(['interfaceWith', 'addresses']);

/** Wraps the host for one agent process. Once the process is dead, calls do nothing and never return. */
function whileAlive(host: Host, isAlive: () => boolean): Host {
  const never = new Promise<never>(() => {});
  return new Proxy(host, {
    get(target, property) {
      const value: unknown = Reflect.get(target, property, target);
      if (typeof value !== 'function') return value;
      if (synchronous.has(property)) return value.bind(target);
      return async (...args: unknown[]) => {
        if (!isAlive()) return never;
        const result: unknown = await Reflect.apply(value, target, args);
        return isAlive() ? result : never;
      };
    },
  });
}
