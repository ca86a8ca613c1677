// Tests how the cluster state keeps the records of services, with SLURM's recovered jobs as the example.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordOf, recoveredJobsIn } from '../../../src/integrations/slurm/unsaved-jobs/job-records.ts';
import { serviceRecordsMax } from '../../../src/model/limits.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import { operatorCommandFrom, type ServiceRecord } from '../../../src/model/state/command.ts';

const job = (formerId: number, id = formerId + 10_000) =>
  recordOf({ formerId, id, user: 'ann', name: 'x', note: '' });
const saved = (state: ClusterState, records: ServiceRecord[], service = 'slurm') =>
  applyCommand(state, { kind: 'save-records', service, records, atMs: 5 }, 9).state;

test('a record replaces the previous one with the same key, but only for the same service', () => {
  const state = saved(saved(saved(emptyState, [job(1, 0), job(2)]), [job(1)]), [job(1)], 'other');
  assert.deepEqual(
    state.serviceRecords.map(({ service, fields }) => [service, fields.formerId, fields.newId]),
    [
      ['slurm', 2, 10_002],
      ['slurm', 1, 10_001],
      ['other', 1, 10_001],
    ],
  );
});

test('the oldest records are dropped first', () => {
  let state: ClusterState = emptyState;
  for (let id = 1; id <= serviceRecordsMax + 2; id++) state = saved(state, [job(id)]);
  assert.equal(state.serviceRecords.length, serviceRecordsMax);
  assert.equal(state.serviceRecords[0]?.key, 'job/3');
});

test('the list of recovered jobs skips other records', () => {
  const { serviceRecords } = saved(emptyState, [job(1), { ...job(2), fields: { newId: 'x' } }]);
  assert.deepEqual(recoveredJobsIn(serviceRecords), [
    { formerId: 1, id: 10_001, user: 'ann', name: 'x', note: '', atMs: 5 },
  ]);
});

test('a member can save records, but a malformed or very long command is rejected', () => {
  const bytes = (records: unknown) =>
    Buffer.from(JSON.stringify({ kind: 'save-records', service: 'slurm', records, atMs: 1 }));
  assert.ok(operatorCommandFrom(bytes([job(1)])));
  assert.equal(operatorCommandFrom(bytes([{ ...job(1), fields: { id: [] } }])), undefined);
  assert.equal(
    operatorCommandFrom(bytes(Array.from({ length: serviceRecordsMax + 1 }, () => job(1)))),
    undefined,
  );
});
