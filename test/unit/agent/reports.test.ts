// What a member says that its reports have seen, and when another agent believes that they are current.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkReports } from '../../../src/agent/handlers/reports.ts';
import { ObservedGeneration } from '../../../src/agent/loops/observed-generation.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';
import type { AgentContext } from '../../../src/agent/runtime/context.ts';
import type { RoleGroup } from '../../../src/reconcile/controller.ts';

test("a member's generation is that of its slowest role, not counting housekeeping", () => {
  const group = (name: string): RoleGroup => ({ name, pass: async () => [] });
  const [fast, slow] = [group('fast'), group('slow')];
  const [record, consensus] = [{ observedGeneration: 0 }, { appliedIndex: 5 }];
  const timers: (() => void)[] = [];
  const generation = new ObservedGeneration(
    {
      options: { controllers: [{ roleGroups: [fast, slow, { ...group('cleaning'), isBackground: true }] }] },
      environment: { setTimer: (_ms: number, run: () => void) => timers.push(run) && (() => timers.pop()) },
      consensus,
      membership: { self: () => record },
      membershipQueue: { submit: ({ change }: { change: object }) => Object.assign(record, change) },
    } as unknown as AgentContext,
    () => {},
  );
  const published = () => {
    timers.pop()?.();
    return record.observedGeneration;
  };
  const commit = (changesState: boolean) => {
    consensus.appliedIndex += 1;
    generation.applied(changesState);
  };
  generation.observed(fast, 5);
  assert.equal(published(), 0);
  commit(true);
  generation.observed(fast, 6);
  generation.observed(slow, 5);
  assert.equal(record.observedGeneration, 5, 'the first generation does not wait');
  generation.observed(slow, 6);
  assert.equal(record.observedGeneration, 5);
  generation.publish();
  assert.equal(record.observedGeneration, 6);
  commit(false);
  assert.equal(published(), 7, 'an entry that changes nothing causes no pass');
  commit(false);
  generation.close();
  commit(false);
  assert.equal(published(), 7, 'a stopping agent publishes nothing');
});

test('a report is not current if it is from before a commit, a restart or a later report, or if its member is silent', async () => {
  const usual = {
    state: 'alive',
    boot: 'first',
    incarnation: 3,
    observedGeneration: 9,
    answer: { bootId: 'first', incarnation: 3 },
  };
  const records = Object.entries({
    current: {},
    lagging: { observedGeneration: 8 },
    restarted: { answer: { bootId: 'second', incarnation: 1 } },
    updated: { answer: { bootId: 'first', incarnation: 4 } },
    off: { answer: undefined },
    away: { state: 'dead', answer: undefined },
    older: { observedGeneration: undefined, answer: undefined },
  }).map(([id, change]) => ({ id, ...usual, ...change }));
  const admin = {
    agent: {
      leadership: { leader: 'current' },
      consensus: { logIndexes: { applied: 9 } },
      records: () => records,
      record: () => undefined,
      isAdmitted: () => true,
      nameOf: (id: string) => id,
      until: async () => {},
    },
    peers: { confirm: async () => ({ index: 9 }), recordVersion: async ({ answer }: typeof usual) => answer },
  } as unknown as AdminContext;
  assert.deepEqual(await checkReports(admin, { generation: 0 }), {
    generation: 9,
    behind: ['lagging', 'restarted', 'updated'],
    silent: ['off'],
  });
  assert.deepEqual((await checkReports(admin, { generation: 8 })).behind, ['restarted', 'updated']);
});
