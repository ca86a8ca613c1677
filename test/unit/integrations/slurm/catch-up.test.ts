// test/faults/people/workflows.rows.ts runs this against the real database.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { catchUpPlan, type Job, type Row } from '../../../../src/integrations/slurm/accounting/catch-up.ts';

const [completing, pending, running, completed, failed] = [-1, 0, 1, 3, 5];
const job = (id: number, state: number) => ({ id, state, submitS: 100, user: 'ada' }) as Job;
const row = (id: number, state: number, isAdded = false): Row => ({
  id,
  state,
  submitS: 100,
  isOpen: state < completed,
  isAdded,
});
const statesOf = (all: readonly Pick<Job, 'id' | 'state'>[]) => all.map(({ id, state }) => [id, state]);

test('the queue fills in what the dump lacks, and never changes a record that has ended', () => {
  const rows = [row(1, running), row(2, completed), row(3, pending), row(4, running)];
  const jobs = [job(1, completed), job(2, running), job(3, pending), job(5, running), job(6, completing)];
  const { written, orphans, isSettled } = catchUpPlan(rows, jobs, []);
  assert.deepEqual(statesOf(written), [
    [1, completed],
    [5, running],
  ]);
  assert.deepEqual([orphans, isSettled], [[row(4, running)], false]);
});

test('a record that was added is watched until its job has ended', () => {
  const isSettled = (state: number, isAdded: boolean) =>
    catchUpPlan([row(1, state, isAdded)], [job(1, state)], []).isSettled;
  assert.deepEqual(
    [isSettled(running, true), isSettled(completed, true), isSettled(running, false)],
    [false, true, true],
  );
});

test('a lost job fails under its old ID, once', () => {
  const recovered = [{ formerId: 7, id: 10_008, user: 'ada', name: '', note: '' }];
  const written = (...rows: Row[]) =>
    catchUpPlan([row(10_008, pending), ...rows], [job(10_008, pending)], recovered).written;
  assert.deepEqual(statesOf(written()), [[7, failed]]);
  assert.deepEqual(written(row(7, failed)), []);
});
