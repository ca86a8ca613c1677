// Lets another member connect to this one. The agents also work behind a firewall, because they dial out, but jobs do not.
import { withListener } from '../../../host/listener.ts';
import { networkOf } from '../../../integrations/slurm/config/job-files.ts';
import { firewallAdvice } from '../../../integrations/ufw/ufw.ts';
import { isHere } from '../../../model/drains.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import type { Counterparts, RequestHandlers } from '../../../reconcile/counterparts.ts';
import type { Context } from '../../../reconcile/definition.ts';
import type { HealthCheck } from '../check.ts';

/** TCP repeats its request after one second and after three. */
const connectTimeoutMs = 4000;

export function reachCheck(counterparts: Counterparts): HealthCheck {
  let turn = 0;
  return {
    name: 'firewall',
    effect: 'drain',
    async run(host, { nodes, self }): Promise<Problem | undefined> {
      // Each member asks its successor, so that nobody is asked by all, and the connection is used again.
      const at = nodes.findIndex(({ id }) => id === self.id);
      const others = [...nodes.slice(at + 1), ...nodes.slice(0, at)].filter(isHere);
      const other = others[turn % others.length];
      if (!other) return undefined;
      const ask = (port: number) => counterparts.ask(other, 'health.connect', { port }, 2 * connectTimeoutMs);
      const answer = await withListener(self.ip, ask);
      if (answer === true) return undefined;
      turn += 1;
      // Without an answer, the network is at fault, and the membership reports that.
      if (answer === undefined) return undefined;
      const network = networkOf(nodes.map(({ ip }) => ip));
      return await firewallAdvice(host, host.interfaceWith(self.ip) ?? '', network);
    },
  };
}

export const connectRequest = (currentView: Context['view']): RequestHandlers => ({
  async 'health.connect'(host, { port }, asker) {
    const node = (await currentView()).nodes.find(({ id }) => id === asker);
    if (!node) throw new Error('the machine that asks is not in the cluster yet');
    return await host.accepts(node.ip, port, connectTimeoutMs);
  },
});
