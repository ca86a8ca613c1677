// Tests the history of the cluster, which the replicated state contains.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { historyMax } from '../../../src/model/limits.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import type { Command, RecordedEvent } from '../../../src/model/state/command.ts';
import { withoutCommand } from '../../../src/model/state/history.ts';

const nodes = { a: { id: 'a', name: 'atlas', admittedAt: 1 }, b: { id: 'b', name: 'borea', admittedAt: 2 } };
const start: ClusterState = { ...emptyState, nodes };

/** Applies commands of an operator, and returns the messages in the history. */
function messagesAfter(commands: readonly Command[], by = 'ada@example.com'): readonly string[] {
  let state = start;
  for (const [at, command] of commands.entries())
    state = applyCommand(state, command, at + 3, { client: 'x', seq: at + 1, by, atMs: 1000 }).state;
  return (state.history ?? []).map(({ message }) => message);
}

test('the history names the operator, and keeps the name of a removed member', () => {
  assert.deepEqual(
    messagesAfter([
      { kind: 'drain', node: 'b', reason: 'new disk', requeueAtMs: 0 },
      { kind: 'remove', node: 'b', atMs: 5 },
      { kind: 'configure', from: { slurm: 0 }, sections: { slurm: {} }, summary: 'partition gpu is new' },
    ]),
    [
      'ada@example.com drained borea: new disk',
      'ada@example.com removed borea',
      'ada@example.com changed the configuration: partition gpu is new',
    ],
  );
});

test('an entry of "clusterctl run" can be shown without its command, whatever the names contain', () => {
  const run = { id: '1', script: 'echo a: secret', nodes: ['a', 'b'], timeoutS: 1, atMs: 1 };
  for (const by of ['root on atlas', 'tag:admin', 'odd: name']) {
    const { history } = applyCommand(start, { kind: 'run', run }, 3, {
      client: 'x',
      seq: 1,
      by,
      atMs: 1,
    }).state;
    assert.deepEqual(history.map(withoutCommand), [`${by} ran a command as root on atlas, borea`]);
    const unknownForm = history.map(entry => ({ ...entry, message: 'ran secret' }));
    assert.deepEqual(unknownForm.map(withoutCommand), [`${by} ran a command as root`]);
  }
});

test('a refused or repeated command, and the commands of programs, are not in the history', () => {
  const drain = { kind: 'drain', node: 'b', reason: 'new disk', requeueAtMs: 0 } as const;
  assert.deepEqual(messagesAfter([{ ...drain, node: 'unknown' }]), []);
  assert.deepEqual(messagesAfter([drain], ''), []);
  const session = { client: 'x', seq: 1, by: 'ada', atMs: 1 };
  const once = applyCommand(start, drain, 3, session).state;
  assert.equal(applyCommand(once, drain, 4, session).state.history?.length, 1);
});

test('the history keeps only the newest events', () => {
  const event = (atMs: number): RecordedEvent => ({
    atMs,
    event: 'member.failed',
    level: 'warn',
    member: 'borea',
    message: 'borea has failed',
  });
  let state = start;
  for (let atMs = 0; atMs < historyMax + 5; atMs++)
    state = applyCommand(state, { kind: 'record-events', events: [event(atMs)] }, atMs + 3).state;
  assert.equal(state.history?.length, historyMax);
  assert.equal(state.history?.[0]?.atMs, 5);
});
