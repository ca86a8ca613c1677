// The environment of a row: the program to measure, the number of runs, and three members with a leader.

import { logProgress } from '../testbed/progress.ts';
import type { Resources } from '../testbed/resources.ts';
import { Cluster } from './cluster.ts';
import type { Contender } from './contender.ts';

export class RowContext {
  readonly contender: Contender;
  readonly runs: number;
  readonly resources: Resources;

  constructor(contender: Contender, runs: number, resources: Resources) {
    this.contender = contender;
    this.runs = runs;
    this.resources = resources;
  }

  /** Starts three members, and runs `measure` on them. @throws Error if the members do not form a cluster */
  async withCluster<Result>(measure: (cluster: Cluster) => Promise<Result>): Promise<Result> {
    const cluster = await Cluster.form(this.contender, this.resources);
    try {
      return await measure(cluster);
    } finally {
      cluster.close();
    }
  }

  /** Reports progress. */
  logProgress(text: string): void {
    logProgress(`${this.contender.name}: ${text}`);
  }
}
