// Row "transfer": asks the leader to transfer its leadership to a follower. The client writes to this follower.
import { milliseconds, single } from '../../testbed/samples.ts';
import { trials } from '../trials.ts';
import type { Row } from './row.ts';

export const transfer: Row = {
  name: 'transfer',
  about: 'planned leadership transfer: time until the others know the new leader, and until a write succeeds',
  measure: context =>
    trials(context, {
      what: 'planned leadership transfer',
      unit: milliseconds,
      alsoQuiet: true,
      goals: { known: '', written: '≤ 10 ms' },
      inject(cluster, leader, successor) {
        const atMs = performance.now();
        const answered = (how: string) => () =>
          context.logProgress(
            `the transfer request was ${how} after ${single(performance.now() - atMs, milliseconds)}`,
          );
        cluster
          .connectionTo(leader)
          .transfer(successor.knownAs ?? '')
          .then(answered('answered'), answered('refused'));
        return atMs;
      },
      recover: async () => {},
    }),
};
