// A network with one namespace per agent, each connected to a bridge.
import { runOutside } from '../../test/harness/lab/network.ts';
import { mtuBytes } from './limits.ts';
import { addressOf, type Network, numbersTo } from './network.ts';
import type { Resources } from './resources.ts';

const portOf = (number: number) => `p-${number}`;
const macOf = (number: number) => `02:ca:b0:00:00:${number.toString(16).padStart(2, '0')}`;

export class BridgeNetwork implements Network {
  readonly #switch: string;
  readonly #hosts: ReadonlyMap<number, string>;

  private constructor(bridge: string, hosts: ReadonlyMap<number, string>) {
    this.#switch = bridge;
    this.#hosts = hosts;
  }

  /** Creates the bridge and `size` hosts. */
  static async make(resources: Resources, size: number): Promise<BridgeNetwork> {
    const bridge = await resources.namespace('sw');
    await batch(bridge, [
      `link add br0 mtu ${mtuBytes} type bridge stp_state 0 forward_delay 0 mcast_snooping 0`,
      'link set br0 addrgenmode none up',
    ]);
    const hosts = new Map<number, string>();
    for (const number of numbersTo(size)) hosts.set(number, await resources.namespace(String(number)));
    const network = new BridgeNetwork(bridge, hosts);
    for (const [number, namespace] of hosts) {
      const cable = `link add ${portOf(number)} mtu ${mtuBytes} type veth`;
      const end = `peer name eth0 address ${macOf(number)} mtu ${mtuBytes} netns ${namespace}`;
      await batch(bridge, [`${cable} ${end}`, `link set ${portOf(number)} addrgenmode none up`]);
      const others = numbersTo(size).filter(other => other !== number);
      await batch(namespace, [
        'link set eth0 addrgenmode none up',
        `addr add ${addressOf(number)}/10 brd + dev eth0`,
        ...others.map(
          other => `neigh replace ${addressOf(other)} lladdr ${macOf(other)} dev eth0 nud permanent`,
        ),
      ]);
      await network.connect(number);
    }
    return network;
  }

  namespaceOf(number: number): string {
    const namespace = this.#hosts.get(number);
    if (namespace === undefined) throw new RangeError(`this network has no host ${number}`);
    return namespace;
  }

  /** Connects an agent to the bridge. The bridge does not learn addresses, so it needs a static forwarding entry. */
  async connect(number: number): Promise<void> {
    await batch(this.#switch, [
      `link set ${portOf(number)} master br0`,
      `link set ${portOf(number)} type bridge_slave learning off flood off`,
    ]);
    const entry = `fdb replace ${macOf(number)} dev ${portOf(number)} master static`;
    await runOutside('bridge', ['-n', this.#switch, ...entry.split(' ')]);
  }
}

async function batch(namespace: string, lines: readonly string[]): Promise<void> {
  await runOutside('ip', ['-n', namespace, '-batch', '-'], lines.map(line => `${line}\n`).join(''));
}
