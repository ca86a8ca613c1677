// Finds the problems that keep pods from working although every node is ready. They are only reported: Kubernetes itself keeps pods away from
// a node under pressure, and SLURM jobs are not affected.

import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { Kube, KubeNode } from '../api/kube-client.ts';

const lookEveryMs = 30_000;
/** How long pods and the DNS server may take to start. Their images may have to be downloaded first. */
const graceMs = 120_000;

export class Troubles {
  readonly #kube: Kube;
  readonly #nowMs: () => number;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  /** The problems of the last look, each with the time at which it was first seen. */
  #seen = new Map<string, { readonly problem: Problem; readonly sinceMs: number }>();

  constructor(kube: Kube, nowMs: () => number) {
    this.#kube = kube;
    this.#nowMs = nowMs;
  }

  /** Returns the problems for the coordinator's report. @throws ServiceError if the API does not respond */
  async look(nodes: readonly KubeNode[]): Promise<readonly Problem[]> {
    const nowMs = this.#nowMs();
    if (nowMs - this.#lookedAtMs >= lookEveryMs) {
      const found = new Map<string, Problem>();
      for (const { node, why } of await this.#kube.sandboxFailures())
        found.set(`node ${node}`, newProblem('sandbox-fails', { member: node, why }));
      if (await this.#kube.lacksDns()) found.set('dns', newProblem('dns-down'));
      this.#seen = new Map(
        [...found].map(([key, problem]) => [key, this.#seen.get(key) ?? { problem, sinceMs: nowMs }]),
      );
      this.#lookedAtMs = nowMs;
    }
    return [
      ...nodes
        .filter(({ ready, pressures }) => ready && pressures.length > 0)
        .map(({ name, pressures }) =>
          newProblem('node-pressure', { member: name, pressures: pressures.join(', ') }),
        ),
      ...[...this.#seen.values()]
        .filter(({ sinceMs }) => nowMs - sinceMs >= graceMs)
        .map(({ problem }) => problem),
    ];
  }
}
