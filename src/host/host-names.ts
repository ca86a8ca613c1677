// Makes each member's name resolve to its cluster address (hosts(5)). Debian resolves a machine's own name to 127.0.1.1, where the other
// nodes of a job cannot reach it.
import type { ClusterView, ViewNode } from '../model/view.ts';
import { Block } from './blocks.ts';
import { textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';

export const hostsFile = '/etc/hosts';
const block = new Block('ClusterOS members');
const hidden = '#clusteros# ';

interface Entry {
  readonly ip: string;
  readonly names: readonly string[];
}

/** Returns the file with a block for `entries`, and comments out other lines with their names. Without entries, undoes both. Pure. */
export function hostsText(present: string, entries: readonly Entry[]): string {
  const original = block.removedFrom(present).replaceAll(hidden, '');
  if (entries.length === 0) return original;
  const taken = new Set(entries.flatMap(({ names }) => names.map(name => name.toLowerCase())));
  const ours = [...entries];
  const lines = original.split('\n').map(line => {
    const [ip = '', ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    const others = names.filter(name => !taken.has(name.toLowerCase()));
    if (others.length === names.length) return line;
    if (others.length > 0) ours.push({ ip, names: others });
    return `${hidden}${line}`;
  });
  const ourLines = ours.map(({ ip, names }) => `${ip}\t${names.join(' ')}`);
  return `${block.textOf(ourLines)}${lines.join('\n')}`;
}

export async function writeHosts(host: Host, entries: readonly Entry[]): Promise<void> {
  const present = await textOrEmpty(host, hostsFile);
  const wanted = hostsText(present, entries);
  if (wanted !== present) await host.writeFile(hostsFile, wanted, { mode: 0o644 });
}

const isHostName = (name: string) => /^(?!localhost$)\w[\w.-]*$/i.test(name);

/**
 * The host name of a member that has another name in the cluster. Job scripts tell the other nodes to connect to `$(hostname)`. Empty if
 * the host name could also mean another member, such as `debian`. Pure.
 */
export function aliasesOf(node: ViewNode, nodes: readonly ViewNode[]): readonly string[] {
  const { hostName = '' } = node.facts;
  const isSame = (other = '') => other.toLowerCase() === hostName.toLowerCase();
  const isTaken = nodes.some(each => isSame(each.name) || (each !== node && isSame(each.facts.hostName)));
  return isHostName(hostName) && !isTaken ? [hostName] : [];
}

/** @param peers the `peers` of node.yaml. The agent must be able to look these up in DNS when they have moved */
export async function keepHostNames(
  host: Host,
  { nodes, self }: ClusterView,
  peers: readonly string[],
): Promise<void> {
  const hostName = (await textOrEmpty(host, '/proc/sys/kernel/hostname')).trim();
  const alias = isHostName(hostName) && nodes.every(({ name }) => name !== hostName) ? [hostName] : [];
  const entries = nodes
    .filter(({ name, ip }) => isHostName(name) && /^([\d.]+|[\da-f]*:[\da-f:.]+)$/i.test(ip))
    .filter(
      ({ name, state }) =>
        !['dead', 'left'].includes(state) || !peers.some(peer => peer.startsWith(`${name}:`)),
    )
    .map(node => ({
      ip: node.ip,
      names: [node.name, ...(node.id === self.id ? alias : aliasesOf(node, nodes))],
    }));
  // A minimal system may not know this name.
  const hasLocalhost = /^[\d.]+\s[^#\n]*\blocalhost\b/m.test(
    hostsText(await textOrEmpty(host, hostsFile), []),
  );
  await writeHosts(host, hasLocalhost ? entries : [...entries, { ip: '127.0.0.1', names: ['localhost'] }]);
}

/** The address of a name in /etc/hosts; the name itself if it is not there. */
export async function addressOf(host: Host, name: string): Promise<string> {
  const lines = (await textOrEmpty(host, hostsFile)).split('\n').map(line => line.split(/\s+/));
  return lines.find(([ip = '', ...names]) => !ip.startsWith('#') && names.includes(name))?.[0] ?? name;
}
