// Tests an operator's settings for a service, and how they are restored from a backup.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupFrom, backupText, missingSecrets } from '../../../src/agent/handlers/state-backup.ts';
import { sealerFrom } from '../../../src/agent/identity/sealing.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import { type Command, operatorCommandFrom } from '../../../src/model/state/command.ts';

const configure = (from: number, settings: Record<string, unknown>): Command => ({
  kind: 'configure',
  from: { slurm: from },
  sections: { slurm: settings },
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
  assert.equal(read({ kind: 'configure', from: { slurm: -1 }, sections: {} }), undefined);
  assert.equal(read({ kind: 'configure', from: {}, sections: { slurm: ['a'] } }), undefined);
  assert.equal(read({ kind: 'configure', from: {} }), undefined);
});

test('a restore skips secrets that must match the data on the machines', () => {
  const sealed = (text: string) => sealer.seal(new TextEncoder().encode(text));
  const secrets = {
    'k3s/ca': sealed('former'),
    'k3s/server.token': sealed('former'),
    'slurm/munge.key': sealed('a'),
  };
  const backup = backupOf(stateWith({ secrets }));
  const missingIn = (present: ClusterState['secrets']) =>
    Object.keys(
      missingSecrets(backup, stateWith({ secrets: present }), sealer, ['k3s/ca', 'k3s/server.token'], false),
    );
  assert.deepEqual(missingIn({}), ['slurm/munge.key']);
  assert.deepEqual(missingIn({ 'k3s/ca': sealed('present') }), ['slurm/munge.key']);
  assert.deepEqual(missingIn({ 'slurm/munge.key': sealed('newer') }), []);
});
