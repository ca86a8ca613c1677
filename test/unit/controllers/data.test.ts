// The rules for data folders: which folders may be shared, what the plan says, and how the settings change.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { summaryOf } from '../../../src/controllers/data/data.ts';
import { definitionOf } from '../../../src/controllers/data/definition.ts';
import { outageOf } from '../../../src/controllers/data/keeper.ts';
import { contentsLines } from '../../../src/controllers/data/plan.ts';
import { settingsValidator } from '../../../src/controllers/data/settings-check.ts';
import { type Layout, placeProblem } from '../../../src/controllers/data/source.ts';
import { configIn } from '../../../src/model/config.ts';
import {
  type Contents,
  type DataFolder,
  dataFoldersIn,
  dataPorts,
  nextPort,
  settingsFrom,
} from '../../../src/model/data.ts';
import { newProblem } from '../../../src/model/problems/catalogue.ts';
import type { ClusterState } from '../../../src/model/state/cluster-state.ts';
import { renameNode } from '../../../src/model/state/rename.ts';
import type { User } from '../../../src/model/users.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import type { Counterparts } from '../../../src/reconcile/counterparts.ts';
import { MemoryHost } from '../host/memory-host.ts';

const disk = { mountPoint: '/mnt/raid', id: 'uuid' };
const images: DataFolder = {
  name: 'images',
  source: 'atlas:/mnt/raid',
  readOnly: false,
  served: { port: 602, disk },
};
const nothing: Contents = { owners: [], otherOwners: 0, special: 0, isEmpty: false, isComplete: true };
const settingsWith = (...folders: readonly DataFolder[]) => ({
  data: { version: 1, settings: { folders, lastPort: 602 } },
});
const viewWith = (atlas: object | undefined, ...folders: readonly DataFolder[]) =>
  ({
    self: { id: 'b', name: 'borea' },
    nodes: [
      { id: 'b', name: 'borea', ip: '100.64.0.2', state: 'alive', reports: [] },
      ...(atlas ? [{ id: 'a', name: 'atlas', ip: '100.64.0.1', state: 'alive', reports: [], ...atlas }] : []),
    ],
    settings: settingsWith(...folders),
  }) as unknown as ClusterView;

test('a folder is refused if it has files of the system or a home, under any name', () => {
  const tree = (folder: string, device: string, root = '/', type = 'ext4') => ({
    folder,
    device,
    root,
    type,
    options: [],
  });
  const layout: Layout = {
    trees: [
      tree('/', '8:1'),
      tree('/mnt/raid', '9:0'),
      tree('/mnt/system', '8:1'),
      tree('/mnt/keys', '8:1', '/etc/ssh'),
      tree('/mnt/large', '9:1'),
      tree('/var', '9:1', '/var'),
      tree('/mnt/nas', '0:50', '/', 'nfs4'),
      tree('/cluster-data/images', '9:0', '/images'),
    ],
    homes: [{ user: 'ada', home: '/mnt/raid/people/ada' }],
  };
  const codeOf = (path: string) => placeProblem(layout, path)?.code;
  for (const path of '/ /etc /usr/share /home /srv /mnt/system /mnt/system/root /mnt/keys /mnt/large /cluster-data/images'.split(
    ' ',
  ))
    assert.equal(codeOf(path), 'data-system-folder', path);
  for (const path of ['/mnt/raid', '/mnt/raid/people/ada']) assert.equal(codeOf(path), 'data-has-home', path);
  assert.equal(codeOf('/mnt/nas/x'), 'data-wrong-type');
  for (const path of '/mnt/raid/images /mnt/large/sets /home/sets /srv/sets /etcetera /mnt/system/srv/sets'.split(
    ' ',
  ))
    assert.equal(codeOf(path), undefined, path);
});

test('a source or a name that could escape from a path or a unit is invalid', () => {
  const isValid = (name: string, source: string) =>
    !('refused' in settingsFrom({ folders: [{ name, source }] }));
  for (const source of [
    '/mnt/raid',
    'a:mnt',
    'a:/mnt/../etc',
    'a:/mnt/.',
    'a:/m t',
    'a:/%h',
    'a:/m\nX=1',
    '-o:/m',
    'a://m',
  ])
    assert.equal(isValid('x', source), false, source);
  for (const name of ['', '..', '.x', 'a/b', '-x', 'a b']) assert.equal(isValid(name, 'a:/m'), false, name);
  assert.ok(isValid('ImageNet-1k.v2', 'nas.lab.example:/') && isValid('x', '10.0.0.5:/volume1/.sets'));
});

test('the plan says who has each UID in the cluster, on the members and in the future', () => {
  const account = (name: string, id: number) => ({ database: 'passwd' as const, name, id, isLocal: true });
  const people = {
    cluster: {
      users: [{ name: 'ada', uid: 20_000 } as User],
      issued: { 20000: 'ada', 20001: 'bob' },
      lastId: 20_001,
    },
    survey: new Map([
      ['atlas', [account('ada', 20_000), account('cem', 1000)]],
      ['borea', [account('ada', 20_000), account('dov', 1000)]],
    ]),
  };
  const owners = [20_000, 1000, 20_001, 20_002].map(uid => ({ uid, files: 2, bytes: 2 ** 40, closed: 0 }));
  assert.deepEqual(
    contentsLines({ ...nothing, owners }, people).map(line =>
      line.replace(' has 2 files (1.0 TiB), and', ''),
    ),
    [
      "UID 20000 is the cluster's user ada",
      "UID 1000 is no user of the cluster, but cem on atlas, and dov on borea. Each of them gets the owner's rights",
      "UID 20001 is the cluster's former ID for bob",
      'UID 20002 is no user of the cluster. A new user can get this UID, and would then own these files',
    ],
  );
});

async function validated(view: ClusterView, folders: readonly object[], isRestored = false) {
  const asked: string[] = [];
  const ask = async ({ id }: { id: string }, name: string, request: { isOwn?: boolean }) => {
    if (name !== 'data.inspect') return [];
    asked.push(id);
    return { contents: nothing, remarks: [], ...(request.isOwn && { disk }) };
  };
  const validator = settingsValidator({ counterparts: { ask } as Counterparts });
  const result = await validator.validate(new MemoryHost(), view, { folders }, { isRestored, packages: [] });
  return { result, asked };
}

test('a change looks only at its new folders, and a changed one gets a new port', async () => {
  const { served: _served, ...written } = images;
  const scans = { name: 'scans', source: 'nas:/scans', readOnly: true };
  const added = await validated(viewWith({ state: 'dead' }, images), [written, scans]);
  assert.ok('settings' in added.result);
  assert.deepEqual(added.result.settings, { folders: [images, scans], added: ['scans'], lastPort: 602 });
  assert.deepEqual(added.asked, ['b']);
  const { result } = await validated(viewWith({}, images), [{ ...written, readOnly: true }]);
  assert.ok('settings' in result);
  assert.deepEqual(result.settings.folders, [{ ...images, readOnly: true, served: { port: 603, disk } }]);
  assert.match(String(result.disruptions), /unmount \/cluster-data\/images/);
  assert.match(
    JSON.stringify((await validated(viewWith({ state: 'dead' }), [written])).result),
    /atlas does not respond/,
  );
  assert.match(JSON.stringify((await validated(viewWith({}), [written, written])).result), /listed twice/);
  assert.equal(nextPort(dataPorts.last, [dataPorts.first]), dataPorts.first + 1);
});

test('a backup brings a folder back with its disk, before its member has joined', async () => {
  const { result, asked } = await validated(viewWith(undefined), [images], true);
  assert.ok('settings' in result);
  assert.deepEqual([result.settings.folders, asked], [[{ ...images, served: { port: 603, disk } }], []]);
});

test('the document has no disks and ports, and a renamed member keeps its folders mounted', () => {
  const nas = { name: 'scans', source: 'atlas:/scans', readOnly: false };
  const settings = settingsWith(images, nas);
  assert.deepEqual(configIn({ settings })?.data, [
    { name: 'images', source: 'atlas:/mnt/raid', readOnly: false },
    nas,
  ]);
  const state = { nodes: { a: { name: 'atlas' } }, settings } as unknown as ClusterState;
  const after = renameNode(state, { kind: 'rename', node: 'a', name: 'ceres' } as never, 2) as ClusterState;
  const [renamed = images, other] = dataFoldersIn(after);
  assert.deepEqual([renamed.source, other], ['ceres:/mnt/raid', nas]);
  assert.deepEqual(definitionOf(renamed, 'ceres'), definitionOf(images, 'atlas'));
  assert.deepEqual(definitionOf(renamed, 'borea'), definitionOf(images, 'borea'));
});

test('a folder that is away names the reason, and holds up no other change', () => {
  const reports = [{ service: 'data', role: 'data', status: { servedPorts: [602] } }];
  const codes = [undefined, { state: 'dead', reports }, {}, { reports }].map(
    atlas => outageOf(viewWith(atlas), images)?.code,
  );
  assert.deepEqual(codes, ['data-no-member', 'data-member-off', 'data-unserved', undefined]);
  const problem = newProblem('data-silent', { path: '/cluster-data/scans', source: 'nas:/scans' });
  const versionsOf = (stage: 'away' | 'coming' | 'failed') => {
    const { state, settingsVersion, rejectedVersion } = summaryOf(
      [{ stage: 'working' }, { stage, problem }],
      7,
    );
    return [state, settingsVersion, rejectedVersion];
  };
  assert.deepEqual(versionsOf('away'), ['ready', 7, undefined]);
  assert.deepEqual(versionsOf('coming'), ['ready', undefined, undefined]);
  assert.deepEqual(versionsOf('failed'), ['ready', undefined, 7]);
});
