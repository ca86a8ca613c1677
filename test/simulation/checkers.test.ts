// Tests that each checker of the simulator detects violations of its invariant.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Agent } from '../../src/agent/agent.ts';
import type { Entry } from '../../src/election/entry.ts';
import type { Configuration } from '../../src/election/quorum.ts';
import { nothingSaved, type Saved } from '../../src/election/replica.ts';
import { streamsMax } from '../../src/membership/limits.ts';
import { type Assignment, type ClusterState, emptyState } from '../../src/model/state/cluster-state.ts';
import { Checkers, type Watched } from './checkers.ts';
import { DecisionChecker } from './decision-checker.ts';

const clusterId = 'lab';
const three: Configuration = { voters: ['a', 'b', 'c'], outgoing: [], learners: ['d'] };
const others: Configuration = { voters: ['a', 'b', 'd'], outgoing: [], learners: [] };
const joint: Configuration = { ...others, outgoing: three.voters };

const change = (index: number, configuration: Configuration): Entry => ({
  index,
  term: 2,
  payload: { kind: 'configuration', configuration },
});
const noop = (index: number): Entry => ({ index, term: 2, payload: { kind: 'noop' } });

/** A node that has these entries on its disk. */
function holding(id: string, ...entries: readonly Entry[]): Watched {
  const saved: Saved = { ...nothingSaved, clusterId, term: 2, entries };
  return { id, name: id, disk: { saved }, agent: undefined };
}

function exclusive(node: string, token: number): Assignment {
  return { service: 'slurm', role: 'controller', node, token, exclusive: true };
}

function stateWith(...assignments: readonly Assignment[]): ClusterState {
  return { ...emptyState, clusterId, assignments };
}

test('I11: voters change only through a joint configuration, and one change at a time', () => {
  const decide = (...configurations: readonly Configuration[]) => {
    const log = configurations.map((each, i) => change(i + 1, each));
    const all = ['a', 'b', 'c', 'd'].map(id => holding(id, ...log));
    const checker = new DecisionChecker();
    for (const entry of log) checker.committed(clusterId, entry, all);
  };
  decide(three, joint, others);
  decide(three, { ...three, learners: [] });
  assert.throws(() => decide(three, others), /I11: voters changed from a,b,c to a,b,d/);
  assert.throws(() => decide(three, joint, three), /I11/, 'a joint configuration is not reverted');
  const leader = holding('a', change(1, three), change(2, joint), change(3, others));
  new DecisionChecker().changing(leader, 2);
  assert.throws(() => new DecisionChecker().changing(leader, 1), /I11: a has 2 configuration changes/);
});

test('I12: learners count neither as votes nor as replicas', () => {
  const led = (...votes: readonly string[]) =>
    new DecisionChecker().led(holding('a', change(1, three)), 2, new Set(votes));
  led('a', 'b');
  assert.throws(() => led('a', 'd'), /I12: a leads term 2 with the votes of a,d/);
  const decided = (...holders: readonly string[]) => {
    const checker = new DecisionChecker();
    const log = [change(1, three), noop(2)] as const;
    const everyone = ['a', 'b', 'c', 'd'].map(id => holding(id, log[0]));
    checker.committed(clusterId, log[0], everyone);
    checker.committed(
      clusterId,
      log[1],
      everyone.map(node => (holders.includes(node.id) ? holding(node.id, ...log) : node)),
    );
  };
  decided('a', 'c');
  assert.throws(() => decided('a', 'd'), /I12: entry 2 counts as committed, but only a,d hold it/);
});

test('I13: a removed node never leads again, even if the checker sees an older state afterwards', () => {
  const checker = new DecisionChecker();
  const leads = () => checker.led(holding('c', change(1, three)), 3, new Set(['b', 'c']));
  leads();
  checker.state(clusterId, 7, { ...emptyState, clusterId, removed: { c: 6 } });
  assert.throws(leads, /I13: c leads term 3 although it was removed/);
  checker.state(clusterId, 5, { ...emptyState, clusterId });
  assert.throws(leads, /I13/);
});

test('I14: two processes with the same ID never vote for different nodes in one term', () => {
  const checkers = new Checkers();
  const [original, clone] = [holding('a'), { ...holding('a'), name: 'a-cloned' }];
  const vote = (node: Watched, votedFor: string, term: number) =>
    checkers.saved(node, node.disk.saved, { ...node.disk.saved, term, votedFor });
  vote(original, 'b', 3);
  vote(clone, 'b', 3);
  vote(clone, 'c', 4);
  assert.throws(() => vote(original, 'a', 4), /I7: a voted twice in term 4/);
});

test('I16: an exclusive role has one holder, and its token only grows', () => {
  const checker = new DecisionChecker();
  checker.state(clusterId, 5, stateWith(exclusive('a', 5)));
  checker.state(clusterId, 9, stateWith(exclusive('b', 9)));
  // A node that is behind has an older state, which is not a violation.
  checker.state(clusterId, 6, stateWith(exclusive('a', 5)));
  assert.throws(
    () => checker.state(clusterId, 10, stateWith(exclusive('a', 5))),
    /I16: the token of slurm controller/,
  );
  assert.throws(
    () => checker.state(clusterId, 11, stateWith(exclusive('b', 9), exclusive('a', 11))),
    /I16: slurm controller has 2 holders/,
  );
  assert.throws(
    () => checker.state(clusterId, 12, stateWith(exclusive('c', 9))),
    /I16/,
    'one token has two holders',
  );
});

test('I17, I20: records never go back to an older version, and the numbers of streams and queued messages are limited', () => {
  const checkers = new Checkers();
  const look = (change: { streams?: number; dropped?: number; incarnation?: number }) => {
    const connected = new Set(Array.from({ length: change.streams ?? 3 }, (_, i) => `${i}`));
    const agent = {
      membership: { connected: () => connected },
      inputsDropped: change.dropped ?? 0,
      options: { epoch: 1 },
      records: () => [{ id: 'b', epoch: 1, incarnation: change.incarnation ?? 5 }],
    } as unknown as Agent;
    checkers.checkMembers([{ ...holding('a'), agent }]);
  };
  look({ streams: streamsMax });
  assert.throws(() => look({ streams: streamsMax + 1 }), /I20: a has/);
  assert.throws(() => look({ dropped: 1 }), /I20: the queues of a/);
  assert.throws(() => look({ incarnation: 4 }), /I17: a went back/);
});
