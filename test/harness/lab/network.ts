// The network of a lab. A bridge in its own network namespace connects the hosts. The hosts do not use ARP: their neighbour tables contain
// permanent entries. As a result, packets to a host that is off are lost silently, as on a tailnet, instead of causing an error.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { groundMtuBytes, hostsMax, mtuBytes, networkCommandTimeoutMs } from './limits.ts';
import { compileShim } from './shim.ts';

/** A MAC address that no host has. Packets to it are lost, because the bridge does not flood. */
const nobody = '02:00:00:00:00:01';

/** Address range and MTU of a network. */
export interface Wire {
  /** The first three bytes of the IPv4 addresses. */
  readonly subnet: string;
  readonly prefixBits: number;
  readonly mtuBytes: number;
}

/** Simulates a tailnet, with its addresses and MTU, but without tailscaled. */
const tailnetWire: Wire = { subnet: '100.64.0', prefixBits: 10, mtuBytes };
/** Simulates the network on which a tailnet runs, for tests where each host has its own tailscaled. */
export const groundWire: Wire = { subnet: '10.64.0', prefixBits: 24, mtuBytes: groundMtuBytes };

/** The connection of a host to the bridge. */
export interface Port {
  /** Number of the host, starting at 1. It is also the last byte of the IP and MAC addresses. */
  readonly number: number;
  readonly letter: string;
  /** Changes only through {@link Network.renumber}. */
  ip: string;
  readonly mac: string;
  readonly namespace: string;
}

/** Runs a command outside the hosts and returns its stdout. @throws Error with the command's stderr if it fails */
export function runOutside(command: string, args: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(
      command,
      args,
      { timeout: networkCommandTimeoutMs, env: { PATH: process.env.PATH ?? '' } },
      (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(new Error(`${command} ${args.join(' ')}: ${stderr.trim() || error.message}\n${input}`));
      },
    );
    child.stdin?.once('error', () => {}); // the process may exit without reading its input
    child.stdin?.end(input);
  });
}

export async function namespaceNames(): Promise<string[]> {
  const text = await runOutside('ip', ['netns', 'list']);
  return text.split('\n').flatMap(line => (line === '' ? [] : [line.split(' ')[0] ?? '']));
}

/** Deletes the name of a network namespace. The namespace itself exists until its last process ends. */
export async function deleteNamespace(name: string): Promise<void> {
  await runOutside('ip', ['netns', 'delete', name]);
}

export class Network {
  readonly ports: readonly Port[];
  readonly #wire: Wire;
  readonly #switch: string;
  readonly #cuts = new Set<string>();
  readonly #unplugged = new Set<Port>();
  /** Ports of hosts that are on. */
  readonly #powered = new Set<Port>();

  /** Ports at the second site. */
  #far: readonly Port[] = [];

  /** @param prefix first part of the names of this lab's namespaces */
  constructor(prefix: string, hosts: number, wire: Wire = tailnetWire) {
    if (hosts < 1 || hosts > hostsMax)
      throw new RangeError(`a lab can have 1 to ${hostsMax} hosts, not ${hosts}`);
    this.#wire = wire;
    this.#switch = `${prefix}-sw`;
    this.ports = Array.from({ length: hosts }, (_, index) => {
      const last = String.fromCharCode(97 + (index % 26));
      const letter = index < 26 ? last : `${String.fromCharCode(96 + Math.floor(index / 26))}${last}`;
      return {
        number: index + 1,
        letter,
        ip: `${wire.subnet}.${index + 1}`,
        mac: `02:ca:b0:00:00:${(index + 1).toString(16).padStart(2, '0')}`,
        namespace: `${prefix}-${letter}`,
      };
    });
  }

  async create(): Promise<void> {
    await runOutside('ip', ['netns', 'add', this.#switch]);
    await this.#addBridge('br0');
    for (const port of this.ports) await this.add(port);
  }

  /** Creates the namespace of a host, without any previous network state, and connects it to the bridge. */
  async add(port: Port): Promise<void> {
    const { letter, namespace, mac, ip } = port;
    const { mtuBytes, prefixBits } = this.#wire;
    await runOutside('ip', ['netns', 'add', namespace]);
    const cable = `link add p-${letter} mtu ${mtuBytes} type veth`;
    const peer = `peer name eth0 address ${mac} mtu ${mtuBytes} netns ${namespace}`;
    await this.#ip(this.#switch, [`${cable} ${peer}`, `link set p-${letter} addrgenmode none up`]);
    await this.#ip(namespace, [
      'link set lo up',
      'link set eth0 addrgenmode none up',
      `addr add ${ip}/${prefixBits} brd + dev eth0`,
    ]);
    this.#powered.add(port);
    this.#unplugged.delete(port);
    await this.#plug(port);
    await this.#notifyNeighbours(port);
  }

  /** Deletes the namespace of a host whose processes have ended. This also removes connections that the kernel still maintains. */
  has(port: Port): boolean {
    return this.#powered.has(port);
  }

  async remove(port: Port): Promise<void> {
    this.#powered.delete(port);
    await this.#ip(this.#switch, [`link delete p-${port.letter}`]);
    await deleteNamespace(port.namespace);
  }

  /** Moves hosts to a second bridge, which is `roundTripMs` away. Can be called once, while all hosts are on. Needs gcc. */
  async separate(far: readonly Port[], roundTripMs: number): Promise<void> {
    const { shim, remove } = compileShim('delay-line');
    const argv = [
      'netns',
      'exec',
      this.#switch,
      'nice',
      '-n',
      '-15',
      shim,
      'tap0',
      'tap1',
      String(roundTripMs / 2),
    ];
    // It ends with the other processes in the lab's namespaces.
    const line = spawn('ip', argv, { stdio: ['ignore', 'pipe', 'ignore'] });
    line.unref();
    await once(line.stdout.resume(), 'end');
    remove();
    this.#far = far;
    await this.#addBridge('br1');
    for (const at of [0, 1]) {
      await this.#ip(this.#switch, [`link set tap${at} addrgenmode none mtu ${this.#wire.mtuBytes} up`]);
      const beyond = this.ports.filter(port => far.includes(port) === (at === 0));
      await this.#attach(`tap${at}`, `br${at}`, beyond);
    }
    for (const port of far) await this.#plug(port);
  }

  /** Gives a host that is off the address that ends in `number`. */
  async renumber(port: Port, number: number): Promise<void> {
    port.ip = `${this.#wire.subnet}.${number}`;
    for (const each of this.#powered) await this.#notifyNeighbours(each);
  }

  /** Disconnects a host from the bridge. Its own interface stays up, as a tailnet interface would. */
  async unplug(port: Port): Promise<void> {
    this.#unplugged.add(port);
    await this.#ip(this.#switch, [`link set p-${port.letter} nomaster`]);
  }

  /** Silently drops packets from `from` to `to`, but not in the other direction. */
  async cut(from: Port, to: Port): Promise<void> {
    this.#cuts.add(`${from.letter}>${to.letter}`);
    if (this.#powered.has(from)) await this.#notifyNeighbours(from);
  }

  /** Ends all cuts and reconnects all hosts that are on. */
  async heal(): Promise<void> {
    this.#cuts.clear();
    for (const port of this.#powered) {
      if (this.#unplugged.delete(port)) await this.#plug(port);
      await this.#notifyNeighbours(port);
    }
  }

  async #addBridge(name: string): Promise<void> {
    await this.#ip(this.#switch, [
      `link add ${name} mtu ${this.#wire.mtuBytes} type bridge stp_state 0 forward_delay 0 mcast_snooping 0`,
      `link set ${name} addrgenmode none up`,
    ]);
  }

  #plug(port: Port): Promise<void> {
    return this.#attach(`p-${port.letter}`, this.#far.includes(port) ? 'br1' : 'br0', [port]);
  }

  /** Adds static forwarding entries for the hosts behind the device, because the bridge does not learn addresses or flood packets. */
  async #attach(device: string, bridge: string, behind: readonly Port[]): Promise<void> {
    await this.#ip(this.#switch, [
      `link set ${device} master ${bridge}`,
      `link set ${device} type bridge_slave learning off flood off`,
    ]);
    const entries = behind.map(({ mac }) => `fdb replace ${mac} dev ${device} master static\n`);
    await runOutside('bridge', ['-n', this.#switch, '-batch', '-'], entries.join(''));
  }

  async #notifyNeighbours(port: Port): Promise<void> {
    const others = this.ports.filter(other => other !== port);
    await this.#ip(
      port.namespace,
      others.map(other => {
        const mac = this.#cuts.has(`${port.letter}>${other.letter}`) ? nobody : other.mac;
        return `neigh replace ${other.ip} lladdr ${mac} dev eth0 nud permanent`;
      }),
    );
  }

  async #ip(namespace: string, lines: readonly string[]): Promise<void> {
    await runOutside('ip', ['-n', namespace, '-batch', '-'], lines.map(line => `${line}\n`).join(''));
  }
}
