// Tests an operator's settings for a service, and how they are restored from a backup.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupFrom, backupText, restoreOf } from '../../../src/agent/admin/backup.ts';
import { sealerFrom } from '../../../src/agent/identity/sealing.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import { type Command, operatorCommandFrom } from '../../../src/model/state/command.ts';

const configure = (from: number, settings: Record<string, unknown>): Command => ({
  kind: 'configure',
  service: 'slurm',
  from,
  settings,
});

/** Creates the state of an existing cluster. */
const stateWith = (change: Partial<ClusterState>): ClusterState => ({
  ...emptyState,
  clusterId: 'c',
  clusterName: 'lab',
  founder: 'a',
  ...change,
});
const sealer = sealerFrom(new Uint8Array(32), count => new Uint8Array(count));
const backupOf = (state: ClusterState) => backupFrom(backupText({ atMs: 1, index: 9, state }));

test('an operator cannot overwrite settings that have changed in the meantime', () => {
  const first = applyCommand(emptyState, configure(0, { a: 1 }), 7).state;
  assert.deepEqual(first.settings, { slurm: { version: 7, settings: { a: 1 } } });
  assert.equal(applyCommand(first, configure(0, { a: 2 }), 8).refused, 'settings-changed-meanwhile');
  const second = applyCommand(first, configure(7, { b: 2 }), 9).state;
  const slurm = { version: 9, settings: { b: 2 } };
  assert.deepEqual(second.settings, { slurm }, 'the old settings are gone');
});

test('an operator can configure a service, but malformed commands are refused', () => {
  const read = (command: unknown) => operatorCommandFrom(Buffer.from(JSON.stringify(command)));
  assert.deepEqual(read(configure(0, { a: [1, 'x'] })), configure(0, { a: [1, 'x'] }));
  assert.equal(read({ kind: 'configure', service: 'slurm', from: -1, settings: {} }), undefined);
  assert.equal(read({ kind: 'configure', service: 'slurm', from: 0, settings: ['a'] }), undefined);
  assert.equal(read({ kind: 'configure', service: 'slurm', from: 0 }), undefined);
});

test('a restore replaces the settings of a service, and reports the change', () => {
  const backup = backupOf(stateWith({ settings: { slurm: { version: 7, settings: { a: 1 } } } }));
  const { command, changes } = restoreOf(backup, emptyState, sealer);
  assert.deepEqual(changes, ['slurm settings: restored']);
  const after = applyCommand(emptyState, command, 20).state;
  assert.deepEqual(after.settings, { slurm: { version: 20, settings: { a: 1 } } });
  assert.deepEqual(restoreOf(backup, after, sealer).changes, []);
});

test('settings that cannot change now are kept, and the reason is reported', () => {
  const settings = { slurm: { version: 7, settings: { a: 1 } }, k3s: { version: 8, settings: { b: 2 } } };
  const backup = backupOf(stateWith({ settings }));
  const present = { ...emptyState, settings: { k3s: { version: 3, settings: { b: 1 } } } };
  const { command, changes } = restoreOf(backup, present, sealer, [], { k3s: 'b cannot be changed' });
  assert.deepEqual(changes, [
    'k3s settings: not restored because b cannot be changed',
    'slurm settings: restored',
  ]);
  const after = applyCommand(present, command, 20).state;
  assert.deepEqual(after.settings, { ...present.settings, slurm: { version: 20, settings: { a: 1 } } });
});

test('a restore skips secrets that must match the data on the machines', () => {
  const sealed = (text: string) => sealer.seal(new TextEncoder().encode(text));
  const secrets = {
    'k3s/ca': sealed('former'),
    'k3s/server.token': sealed('former'),
    'slurm/munge.key': sealed('a'),
  };
  const backup = backupOf(stateWith({ secrets }));
  for (const present of [stateWith({}), stateWith({ secrets: { 'k3s/ca': sealed('present') } })]) {
    const { command, changes } = restoreOf(backup, present, sealer, ['k3s/ca', 'k3s/server.token']);
    assert.deepEqual(changes, ['secret slurm/munge.key: restored']);
    const after = applyCommand(present, command, 20).state;
    assert.equal(after.secrets['k3s/ca'], present.secrets['k3s/ca']);
    assert.equal(after.secrets['k3s/server.token'], undefined);
    assert.deepEqual(restoreOf(backup, after, sealer, ['k3s/ca', 'k3s/server.token']).changes, []);
  }
  const replaced = stateWith({ secrets: { 'slurm/munge.key': sealed('newer') } });
  assert.deepEqual(restoreOf(backup, replaced, sealer, ['k3s/ca', 'k3s/server.token']).changes, []);
});
