// Row "stop": sends SIGSTOP to the leader. Its connections stay open, because the kernel still acknowledges packets.
import { trials } from '../trials.ts';
import type { Row } from './row.ts';

export const stop: Row = {
  name: 'stop',
  about: 'SIGSTOP to the leader: time until the others know a new leader, and until a write succeeds',
  measure: context =>
    trials(context, {
      what: 'SIGSTOP to the leader',
      goals: { known: '≤ 1.3 s', written: '' },
      inject(_cluster, { child }) {
        const atMs = performance.now();
        child.kill('SIGSTOP');
        return atMs;
      },
      recover: async (_cluster, { child }) => void child.kill('SIGCONT'),
    }),
};
