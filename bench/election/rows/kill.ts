// Row "kill": kills the leader, and restarts it later.
import { trials } from '../trials.ts';
import type { Row } from './row.ts';

export const kill: Row = {
  name: 'kill',
  about: 'SIGKILL to the leader: time until the others know a new leader, and until a write succeeds',
  measure: context =>
    trials(context, {
      what: 'SIGKILL to the leader',
      goals: { known: '≤ 0.4 s (worst ≤ 1.5 s)', written: '' },
      inject: (cluster, leader) => cluster.end(leader, 'SIGKILL'),
      async recover(cluster, { child, spec }) {
        await child.exited;
        await cluster.start(spec);
      },
    }),
};
