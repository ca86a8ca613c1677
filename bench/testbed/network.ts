// The network that the agents use: an address and a network namespace for each agent number, starting with 1. In the simplest network, all
// agents share the loopback interface of one namespace.
import { runOutside } from '../../test/harness/lab/network.ts';
import type { Resources } from './resources.ts';

export interface Network {
  /** Returns the network namespace of the agent with this number. */
  namespaceOf(number: number): string;
}

/** Returns the address of an agent, which is the same on every network. */
export function addressOf(number: number): string {
  return `100.64.0.${number}`;
}

/** Creates a network namespace whose loopback interface has `size` addresses. */
export async function makeLoopback(resources: Resources, size: number): Promise<Network> {
  const namespace = await resources.namespace('lo');
  const lines = numbersTo(size).map(number => `addr add ${addressOf(number)}/32 dev lo\n`);
  await runOutside('ip', ['-n', namespace, '-batch', '-'], lines.join(''));
  return { namespaceOf: () => namespace };
}

/** Returns the numbers from 1 to `size`. */
export function numbersTo(size: number): number[] {
  return Array.from({ length: size }, (_, index) => index + 1);
}
