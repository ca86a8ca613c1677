// Which folders the cluster keeps in /cluster, and how a change of the storage is planned.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wantedFolders } from '../../../../src/controllers/homes/entries.ts';
import { settingsValidator } from '../../../../src/controllers/homes/homes.ts';
import { mountableOf } from '../../../../src/controllers/homes/mount.ts';
import { replicatedExport } from '../../../../src/integrations/nfs/client.ts';
import { storageInUse } from '../../../../src/model/home.ts';
import { settingsFrom, withProjectGroups } from '../../../../src/model/users.ts';
import { decideStorageMove } from '../../../../src/operations/move-storage.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { clusterView, viewNode } from '../../model/views.ts';

const people = settingsFrom({
  users: [{ name: 'ada' }, { name: 'bob', home: '/home/bob' }],
  projects: [{ name: 'vision', members: ['bob'] }],
});

const viewWith = (home: object, users: object = people) =>
  clusterView({
    self: { id: 'a', name: 'a', ip: '100.64.0.1' },
    nodes: [viewNode({ id: 'a', capabilities: ['home-storage'] })],
    settings: { home: { version: 1, settings: home }, users: { version: 1, settings: users } },
  });

test('the folders follow from the settings alone, and none is in /home', () => {
  assert.deepEqual(
    wantedFolders(viewWith({ storage: 'replicated' })).map(({ path, id }) => `${path} ${id}`),
    [
      '/cluster/home/ada 20000',
      '/cluster/projects/vision 20002',
      '/cluster/.health 65534',
      '/cluster/modules 0',
    ],
  );
});

test('a project gives its members a group, and cannot be a system group or have a stranger', () => {
  assert.ok(!('refused' in people));
  assert.deepEqual(
    withProjectGroups(people).map(({ groups }) => groups),
    [[], ['vision']],
  );
  const refusal = (project: object) =>
    JSON.stringify(
      settingsFrom({ users: [{ name: 'ada' }], projects: [project] }, undefined, name => name === 'sudo'),
    );
  assert.match(refusal({ name: 'sudo' }), /belongs to the system/);
  assert.match(refusal({ name: 'ada' }), /more than one user or group/);
  assert.match(refusal({ name: 'p', members: ['eve'] }), /eve is not a user/);
});

test('a NAS gets the options of the replicated storage, but negotiates its version and keeps the usual timeouts', async () => {
  const host = new MemoryHost();
  host.programs.set('mount.nfs', () => ({}));
  assert.deepEqual(
    (await mountableOf(host, viewWith({}), 'nas:/lab', false)).options,
    replicatedExport.options.filter(each => !/^(vers|port|timeo|retrans)=/.test(each)),
  );
});

test('a change of the storage starts a move, which the operator can redirect, turn back or abandon', async () => {
  const moveAfter = async (before: object, wanted: object, users?: object) => {
    const result = await settingsValidator({ counterparts: { ask: async () => undefined } }).validate(
      new MemoryHost(),
      viewWith(before, users),
      wanted,
    );
    return 'refused' in result
      ? result.refused
      : Object.values(result.settings.move ?? {})
          .join(' ')
          .trim();
  };
  const moving = (stage: string) => ({ storage: 'nas:/lab', move: { from: 'replicated', stage, by: '' } });
  assert.equal(await moveAfter({}, { storage: 'replicated' }), 'none preparing');
  assert.equal(await moveAfter({}, { storage: 'replicated' }, {}), '');
  assert.equal(await moveAfter(moving('draining'), { storage: 'nas:/other' }), 'replicated preparing');
  assert.equal(await moveAfter(moving('draining'), { storage: 'replicated' }), '');
  assert.equal(await moveAfter(moving('copying'), { storage: 'replicated' }), 'nas:/lab copying');
  assert.match(await moveAfter(moving('copying'), { storage: 'none' }), /the files are moving to nas:\/lab/);
  assert.equal(await moveAfter(moving('copying'), { storage: 'none', moveFiles: false }), '');
});

test('jobs wait only once the new storage works, and the members switch only once no job runs', () => {
  const stages = ['preparing', 'draining', 'copying'].map(stage =>
    viewWith({ storage: 'replicated', move: { from: 'none', stage, by: '' } }),
  );
  assert.deepEqual(stages.map(storageInUse), ['none', 'none', 'replicated']);
  assert.deepEqual(
    stages.map(view =>
      decideStorageMove(view)
        .map(({ kind }) => kind)
        .join(),
    ),
    ['open-operation', 'drain,open-operation', 'drain,open-operation'],
  );
});
