// Reads the table of ports in docs/security.md, and probes ports from other hosts, so that tests can compare the two.
import { readFileSync } from 'node:fs';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { runOutside } from '../lab/network.ts';

/** Whether a port is reachable from the LAN, from a tailnet device that is not a member, and from a member, such as `no no yes`. */
export type Reach = string;

const rows = [
  ...readFileSync(new URL('../../../docs/security.md', import.meta.url), 'utf8').matchAll(
    /^\| ([\d, -]+) \| [^|]+ \| (yes|no) \| (yes|no) \| (yes|no) \|$/gm,
  ),
].map(([, ports = '', ...reach]) => ({
  ranges: ports.split(', ').map(each => each.split('-').map(Number)),
  reach: reach.join(' '),
}));

/** @param port a number, or `udp/NUMBER` */
function documentedReach(port: string): Reach {
  const number = Number(port.replace('udp/', ''));
  const row = rows.find(({ ranges }) =>
    ranges.some(([first = 0, last = first]) => number >= first && number <= last),
  );
  return row?.reach ?? 'not in docs/security.md';
}

const program = readFileSync(new URL('../fixtures/sockets.py', import.meta.url), 'utf8');

/** The command that runs fixtures/sockets.py. */
export const sockets = (...args: readonly string[]) => ['python3', '-c', program, ...args];

/** Connects two hosts with a cable of their own, as a LAN would. Resolves with the IPv4 and the IPv6 address of `member` in that LAN. */
export async function connectByLan(member: Host, other: Host): Promise<readonly [string, string]> {
  const device = `lan${other.port.number}`;
  const peer = ['peer', 'name', device, 'netns', other.port.namespace];
  await runOutside('ip', ['-n', member.port.namespace, 'link', 'add', device, 'type', 'veth', ...peer]);
  const addressesOf = ({ port }: Host) =>
    [`192.168.${other.port.number}.${port.number}`, `fd00:${other.port.number}::${port.number}`] as const;
  for (const host of [member, other]) {
    const [v4, v6] = addressesOf(host);
    const commands = `addr add ${v4}/24 dev ${device}\naddr add ${v6}/64 dev ${device} nodad\nlink set ${device} up\n`;
    await runOutside('ip', ['-n', host.port.namespace, '-batch', '-'], commands);
  }
  return addressesOf(member);
}

/** Returns the ports at `address` that answer `from`. */
export async function openPorts(
  from: Host,
  address: string,
  ports: readonly string[],
): Promise<readonly string[]> {
  return (await exec(from, sockets('probe', address, ...ports))).split(/\s+/).filter(Boolean);
}

export interface Origins {
  /** A host that is not a member. It is connected to the tailnet, and to the target's LAN. */
  readonly outsider: Host;
  readonly lanAddresses: readonly string[];
  readonly member: Host;
}

/** Probes each port of `target`. */
export async function reachOf(
  target: Host,
  { outsider, lanAddresses, member }: Origins,
  ports: readonly string[],
): Promise<Record<string, Reach>> {
  const answers = await Promise.all([
    Promise.all(lanAddresses.map(each => openPorts(outsider, each, ports))).then(all => all.flat()),
    openPorts(outsider, target.ip, ports),
    openPorts(member, target.ip, ports),
  ]);
  return Object.fromEntries(
    ports.map(port => [port, answers.map(open => (open.includes(port) ? 'yes' : 'no')).join(' ')]),
  );
}

/** Lists the listening sockets of a host. */
export async function listeningPorts(
  host: Host,
): Promise<readonly { readonly port: string; readonly isLocal: boolean }[]> {
  const lines = (await exec(host, ['ss', '-Hlntu'])).trim().split('\n');
  return lines.map(line => {
    const [protocol, , , , address = ''] = line.split(/ +/);
    const port = `${protocol === 'udp' ? 'udp/' : ''}${address.split(':').at(-1)}`;
    return { port, isLocal: /^(127\.|\[::1\])/.test(address) };
  });
}

/** Returns what docs/security.md says about each port on which `host` listens. A socket on localhost must not be reachable at all. */
export async function documentedReachOf(host: Host): Promise<Record<string, Reach>> {
  const all = await listeningPorts(host);
  const isExposed = (port: string) => all.some(each => each.port === port && !each.isLocal);
  return Object.fromEntries(
    all.map(({ port }) => [port, isExposed(port) ? documentedReach(port) : 'no no no']),
  );
}
