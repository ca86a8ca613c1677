// Row "end": sends SIGTERM to the leader, as a service manager does. Both programs transfer leadership before they exit.
import { milliseconds } from '../../testbed/samples.ts';
import { trials } from '../trials.ts';
import type { Row } from './row.ts';

export const end: Row = {
  name: 'end',
  about: 'SIGTERM to the leader: time until the others know a new leader, and until a write succeeds',
  measure: context =>
    trials(context, {
      what: 'SIGTERM to the leader',
      unit: milliseconds,
      alsoQuiet: true,
      goals: { known: '', written: '≤ 10 ms' },
      inject: (cluster, leader) => cluster.end(leader, 'SIGTERM'),
      async recover(cluster, { child, spec }) {
        await child.exited;
        await cluster.start(spec);
      },
    }),
};
