// Finds the problems that keep pods from working although every node is ready. They are only reported: Kubernetes itself keeps pods away from
// a node under pressure, and SLURM jobs are not affected.

import type { ServiceReport } from '../../../model/report.ts';
import { oneLine } from '../../../model/service-error.ts';
import type { Kube, KubeNode } from '../api/kube-client.ts';

const lookEveryMs = 30_000;
/** How long pods and the DNS server may take to start. Their images may have to be downloaded first. */
const graceMs = 120_000;

export class Troubles {
  readonly #kube: Kube;
  readonly #nowMs: () => number;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  /** The problems of the last look, each with the time at which it was first seen. */
  #seen = new Map<string, { readonly text: string; readonly sinceMs: number }>();

  constructor(kube: Kube, nowMs: () => number) {
    this.#kube = kube;
    this.#nowMs = nowMs;
  }

  /** Returns the fields for the coordinator's report. @throws ServiceError if the API does not respond */
  async look(nodes: readonly KubeNode[]): Promise<Partial<ServiceReport>> {
    const nowMs = this.#nowMs();
    if (nowMs - this.#lookedAtMs >= lookEveryMs) {
      const found = new Map<string, string>();
      for (const { node, why } of await this.#kube.sandboxFailures())
        found.set(`node ${node}`, `${node} cannot start pods (${why}): see "journalctl -u 'k3s*'" there`);
      if (await this.#kube.lacksDns())
        found.set(
          'dns',
          'pods have no DNS: run "k3s kubectl -n kube-system describe pods -l k8s-app=kube-dns"',
        );
      this.#seen = new Map(
        [...found].map(([key, text]) => [key, this.#seen.get(key) ?? { text, sinceMs: nowMs }]),
      );
      this.#lookedAtMs = nowMs;
    }
    const texts = [
      ...nodes
        .filter(({ ready, pressures }) => ready && pressures.length > 0)
        .map(
          ({ name, pressures }) =>
            `${name} cannot start pods (${pressures.join(', ')}): run "k3s kubectl describe node ${name}"`,
        ),
      ...[...this.#seen.values()].filter(({ sinceMs }) => nowMs - sinceMs >= graceMs).map(({ text }) => text),
    ];
    return texts.length === 0 ? {} : { reason: 'pods-affected', detail: oneLine(texts.join('; ')) };
  }
}
