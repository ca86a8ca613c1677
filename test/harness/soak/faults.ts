// The faults of a soak. None of them loses a machine, so none of them may cost a job.
import { setTimeout as sleep } from 'node:timers/promises';
import { asUser } from '../cluster/cluster.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { runOutside } from '../lab/network.ts';

/** Begins a fault on the hosts. Resolves with a function that ends it. `strength` is between 0 and 1. */
type Fault = (lab: Lab, hosts: readonly Host[], strength: number) => Promise<() => Promise<unknown>>;

const each = (hosts: readonly Host[], run: (host: Host) => Promise<unknown>) => Promise.all(hosts.map(run));
const inNetworkOf = ({ port }: Host, ...argv: readonly string[]) =>
  runOutside('ip', ['netns', 'exec', port.namespace, ...argv]);

/** Sends UDP at twice the rate of the uplink. A TCP upload would back off, and build no queue. */
const upload = `import socket, sys, time
s, end = socket.socket(socket.AF_INET, socket.SOCK_DGRAM), time.time() + 60
s.setsockopt(socket.SOL_SOCKET, 32, 1 << 24)  # SO_SNDBUFFORCE, so that the queue is longer than the socket's buffer
while time.time() < end:
    for _ in range(10): s.sendto(bytes(1000), (sys.argv[1], 9))
    time.sleep(0.015)`;

export const slowDisk = (host: Host, delayMs: number) => exec(host, `echo ${delayMs} > /run/slow-disk`);

export const faults = {
  async gap(lab, hosts) {
    await each(hosts, ({ name }) => lab.isolate(name));
    return () => lab.heal();
  },

  async 'packet loss'(_lab, hosts, strength) {
    const drop = `numgen random mod 100 < ${Math.round(5 + 15 * strength)} drop`;
    const rules = `add table netdev loss; add chain netdev loss in { type filter hook ingress device eth0 priority 0; ${drop}; }`;
    await each(hosts, host => inNetworkOf(host, 'nft', rules));
    return () => each(hosts, host => inNetworkOf(host, 'nft', 'delete table netdev loss'));
  },

  async 'queue on the uplink'(lab, hosts) {
    const [host] = hosts as [Host];
    const other = lab.hosts.find(one => one !== host) as Host;
    // The queue holds one second of traffic.
    await inNetworkOf(host, ...'tc qdisc add dev eth0 root tbf rate 4mbit burst 32kb latency 1s'.split(' '));
    const sender = await host.spawn(['python3', '-c', upload, other.ip]);
    return async () => {
      sender.kill('SIGKILL');
      // Let the queue drain, as a real one would.
      await sleep(1000);
      await inNetworkOf(host, ...'tc qdisc delete dev eth0 root'.split(' '));
    };
  },

  async 'slow fsync'(_lab, hosts, strength) {
    await each(hosts, host => slowDisk(host, Math.round(300 + 1700 * strength)));
    return () => each(hosts, host => slowDisk(host, 0));
  },

  async 'CPU hog'(_lab, hosts) {
    const [host] = hosts as [Host];
    const hog = asUser('for _ in $(seq $((4 * $(nproc)))); do timeout 60 sha256sum /dev/zero & done; wait');
    host.writeFile('/run/hog', hog.at(-1) ?? '');
    await exec(host, `systemd-run --quiet --collect --unit=hog ${hog.slice(0, -2).join(' ')} /run/hog`);
    return () => exec(host, 'systemctl stop hog');
  },

  /** Ends when systemd has started the agent again. */
  async 'killed agent'(_lab, hosts) {
    await each(hosts, host => exec(host, 'systemctl kill --signal=KILL --kill-whom=main node-agent'));
    return () => each(hosts, host => exec(host, 'systemctl start node-agent'));
  },
} as const satisfies Record<string, Fault>;

export interface Planned {
  readonly kind: keyof typeof faults;
  /** The index of a host, or all hosts. */
  readonly on: number | 'all';
  readonly seconds: number;
  readonly strength: number;
  /** A clusterctl command to run during the fault, and the index of its host. */
  readonly command?: { readonly args: readonly string[]; readonly on: number };
}

const commands = [
  ['status'],
  ['members'],
  ['service', 'move', 'slurm'],
  ['service', 'rotate-key', 'slurm', '--yes'],
  ['top'],
];
/** Gaps are the most common fault on WiFi. */
const mix: readonly Planned['kind'][] = ['gap', 'gap', ...(Object.keys(faults) as Planned['kind'][])];

/** Yields faults for ever. Each round contains every kind, in a random order. */
export function* plan(random: () => number, hosts: number): Generator<Planned> {
  const below = (count: number) => Math.floor(random() * count);
  for (;;) {
    const round = mix.map(kind => ({ kind, order: random() })).sort((a, b) => a.order - b.order);
    for (const { kind } of round) {
      const isLocal = kind === 'CPU hog' || kind === 'queue on the uplink';
      const args = commands[below(3 * commands.length)];
      yield {
        kind,
        on: !isLocal && random() < 0.2 ? 'all' : below(hosts),
        seconds: kind === 'killed agent' ? 5 : 1 + below(25),
        strength: random(),
        ...(args && { command: { args, on: below(hosts) } }),
      };
    }
  }
}
