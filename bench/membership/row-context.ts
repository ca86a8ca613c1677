// The environment of a row: the program to measure, the cluster size, the number of runs, and the networks.

import { BridgeNetwork } from '../testbed/bridge-network.ts';
import { makeLoopback, type Network } from '../testbed/network.ts';
import { logProgress } from '../testbed/progress.ts';
import type { Resources } from '../testbed/resources.ts';
import { Cluster } from './cluster.ts';
import type { Contender } from './contender.ts';
import { formTimeoutMs, phaseMaxMs, settleMs } from './limits.ts';

export class RowContext {
  readonly contender: Contender;
  readonly size: number;
  readonly runs: number;
  readonly resources: Resources;

  constructor(contender: Contender, size: number, runs: number, resources: Resources) {
    this.contender = contender;
    this.size = size;
    this.runs = runs;
    this.resources = resources;
  }

  async loopback(): Promise<Network> {
    return await makeLoopback(this.resources, this.size);
  }

  async bridge(): Promise<BridgeNetwork> {
    return await BridgeNetwork.make(this.resources, this.size);
  }

  /** Creates a cluster with empty disks and no running agents. */
  cluster(network: Network): Cluster {
    return new Cluster(this.contender, network, this.resources, this.size);
  }

  /**
   * Starts a cluster, and waits until all agents see each other and `settleMs` has passed. @throws Error if the cluster does not form in
   * time
   */
  async formed(network: Network): Promise<Cluster> {
    const cluster = this.cluster(network);
    await cluster.startWithSeed();
    await cluster.untilListening();
    if ((await cluster.untilAllSeeAll()) === undefined)
      throw new Error(
        `the ${this.size} agents of ${this.contender.name} did not all see each other within ${formTimeoutMs} ms`,
      );
    await cluster.wait(settleMs);
    return cluster;
  }

  /** Waits for a random time, so that failures occur in all phases of a probe period. */
  async randomDelay(cluster: Cluster): Promise<void> {
    await cluster.wait(Math.random() * phaseMaxMs);
  }

  /** Reports progress. */
  logProgress(text: string): void {
    logProgress(`${this.contender.name}, ${this.size}: ${text}`);
  }
}
