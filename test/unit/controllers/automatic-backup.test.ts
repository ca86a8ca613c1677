// When the automatic backup starts, where it goes, what fits into it, and when it gives way.
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { fateOf } from '../../../src/controllers/backups/automatic.ts';
import { backupsController } from '../../../src/controllers/backups/backups.ts';
import { isBackupDue } from '../../../src/controllers/backups/schedule.ts';
import { needRoom } from '../../../src/controllers/homes/growth.ts';
import { automaticRepository } from '../../../src/host/automatic-backup.ts';
import { escapedPath, rawOf, unescapedPath } from '../../../src/host/raw-paths.ts';
import { automaticFolder } from '../../../src/model/backup.ts';
import { choosePlace, leavingHolder } from '../../../src/model/backup-place.ts';
import { faultOf } from '../../../src/model/report.ts';
import type { ClusterView, ViewNode } from '../../../src/model/view.ts';
import { readyReport } from '../../../src/reconcile/reconciler.ts';
import { Census } from '../../../src/tasks/left-out.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, viewNode } from '../model/views.ts';

const [gib, hourMs] = [2 ** 30, 3_600_000];
const at = (hour: number) => new Date(2026, 0, 5).getTime() + hour * hourMs;
const mounted = { ...readyReport('home', 'mount'), status: { storage: 'replicated' } };
const member = (id: string, more: Partial<ViewNode> = {}) =>
  viewNode({ id, capabilities: ['restic'], reports: [mounted], ...more });
const record = (key: string, fields: object, hour = 2) => ({
  service: 'backup',
  key,
  event: '',
  message: '',
  atMs: at(hour),
  fields: { sinceMs: 1, ...fields },
});
const heldBy = (node: string, from = '') => [record('place', { holder: node, from }), record('done', {})];
const operation = (id: number, kind: string, node: string, outcome = 'running') =>
  ({ id, kind, node, outcome, service: kind }) as never;

/** a and b have the copies. */
const lab = (more: Partial<ClusterView> = {}, backup?: object) =>
  clusterView({
    self: { id: 'a', name: 'a', ip: '100.64.0.1' },
    nodes: ['a', 'b', 'c', 'd'].map(id => member(id)),
    wallMs: at(12),
    storage: { disks: [], volume: { server: { id: 1, node: 'a' }, standby: { id: 2, node: 'b' } } } as never,
    settings: {
      home: { version: 1, settings: { storage: 'replicated' } },
      ...(backup && { backup: { version: 1, settings: backup } }),
    },
    ...more,
  });

/** Runs a pass at each of these hours. Resolves with the number of backups that have started by then, and with the last report. */
async function watch(view: ClusterView, ...hours: readonly number[]) {
  let count = 0;
  const [nightly] = backupsController({
    trustedMs: async () => 0,
    startBackup: async () => void count++,
  } as never).roleGroups;
  const counts = [];
  let reports: readonly object[] | undefined;
  for (const hour of hours) {
    reports = await nightly?.pass(
      new MemoryHost(),
      { ...view, wallMs: at(hour), nowMs: hour * hourMs },
      () => {},
    );
    counts.push(count);
  }
  return { counts, report: reports?.[0] };
}

test('a cluster with shared folders starts its first backup by itself, but not while it is being set up', async () => {
  assert.deepEqual((await watch(lab(), 1.5, 2.1, 3.4, 3.5)).counts, [0, 0, 0, 1]);
  const ofLastRelease = { repository: '', member: '', at: '02:00', sinceMs: 0, restoredFrom: [] };
  assert.deepEqual((await watch(lab({}, ofLastRelease), 12, 14)).counts, [0, 1]);
  for (const view of [lab({ settings: {} }), lab({}, { automatic: false })])
    assert.deepEqual(await watch(view, 1, 30), { counts: [0, 0], report: undefined });
});

test('a cluster without restic is warned once its first backup is due', async () => {
  const view = lab({ nodes: [member('a', { capabilities: [] })] });
  assert.equal(faultOf((await watch(view, 1, 2)).report), undefined);
  assert.equal(faultOf((await watch(view, 1, 3)).report), 'backup-impossible');
});

test('a backup is due each night, and at once if the earlier ones are gone', () => {
  const isDue = (more: Partial<ClusterView>, isEmpty = false) =>
    isBackupDue(lab({ serviceRecords: heldBy('c'), ...more }), { watchedMs: 0, isEmpty });
  const away = (days: number) => ({ nodes: [member('c', { state: 'dead', awayMs: days * 24 * hourMs })] });
  assert.deepEqual(
    [
      isDue({}),
      isDue({ wallMs: at(26) }),
      isDue({}, true),
      isDue({ nodes: [member('a')] }),
      isDue(away(2)),
      isDue(away(3)),
    ],
    [false, true, true, true, false, true],
  );
});

test('a removal waits for one attempt to move the backups', () => {
  const waits = (...operations: never[]) =>
    leavingHolder(lab({ serviceRecords: heldBy('c'), operations }))?.id;
  const removal = operation(5, 'remove', 'c');
  assert.deepEqual(
    [
      waits(operation(5, 'remove', 'd')),
      waits(operation(4, 'backup', 'c', 'done'), removal),
      waits(removal, operation(6, 'backup', 'd')),
      waits(removal, operation(6, 'backup', 'd', 'failed')),
    ],
    [undefined, 'c', 'c', undefined],
  );
});

/** @param room the used and the spare GiB of each member that answers */
function placeOf(view: ClusterView, room: Record<string, readonly [number, number]>) {
  const offers = Object.entries(room).map(
    ([id, [used, spare]]) => [id, { usedBytes: used * gib, spareBytes: spare * gib }] as const,
  );
  return choosePlace(view, new Map(offers))?.id;
}

test('the backup goes to a machine without a copy, unless that is a laptop, is full or is leaving', () => {
  assert.equal(placeOf(lab(), { a: [0, 900], b: [0, 900], c: [0, 10], d: [0, 20] }), 'd');
  assert.equal(placeOf(lab(), { a: [0, 8], b: [0, 9], c: [0, 0] }), 'b');
  const withLaptop = lab({ nodes: [member('a'), member('c', { tags: { kind: 'laptop' } })] });
  assert.equal(placeOf(withLaptop, { a: [0, 8], c: [0, 900] }), 'a');
  const leaving = lab({ serviceRecords: heldBy('c'), operations: [operation(5, 'remove', 'c')] });
  assert.equal(placeOf(leaving, { a: [0, 8], c: [50, 900] }), 'a');
});

test('the backup moves only to a far better place that has room for all of it', () => {
  const on = (node: string) => lab({ serviceRecords: heldBy(node) });
  assert.equal(placeOf(on('a'), { a: [20, 50], c: [0, 30] }), 'c');
  assert.equal(placeOf(on('a'), { a: [20, 50], c: [0, 19] }), 'a');
  assert.equal(placeOf(on('a'), { c: [0, 900] }), 'a');
  assert.equal(placeOf(on('c'), { c: [20, 50], d: [0, 130] }), 'c');
  assert.equal(placeOf(on('c'), { c: [20, 50], d: [0, 150] }), 'd');
  const afterFailure = lab({ serviceRecords: [...heldBy('a'), record('failed', {})] });
  assert.equal(placeOf(afterFailure, { a: [20, 50], c: [0, 30] }), 'a');
  // The record of the place has been pushed out.
  assert.equal(placeOf(lab(), { c: [20, 50], d: [0, 130] }), 'c');
});

test('a repository is deleted at once only if it has moved or was turned off', () => {
  const fate = (more: Partial<ClusterView>, backup?: object) => {
    const view = lab({ serviceRecords: heldBy('a'), ...more }, backup);
    return fateOf(view, basename(automaticRepository(view)));
  };
  const moved = { serviceRecords: heldBy('c', 'a') };
  assert.deepEqual([fate(moved), fate({}, { automatic: false })], ['now', 'now']);
  assert.deepEqual(
    [fate({ serviceRecords: heldBy('c') }), fate({}, { repository: '/mnt/b', sinceMs: 1 })],
    ['when-old', 'when-old'],
  );
  assert.equal(fate({}, { repository: '/mnt/b', sinceMs: 2 }), 'never', 'its replacement has not worked yet');
  const isRestoring = { ...moved, operations: [operation(1, 'backup', 'a')] };
  for (const more of [{}, { serviceRecords: [] }, { settings: {} }, isRestoring])
    assert.equal(fate(more), 'never');
});

test('the backup gives its room to a copy of the shared folders, but only if that helps', async () => {
  const isDeletedFor = async (neededGib: number) => {
    const host = Object.assign(new MemoryHost(), {
      sizeOf: async () => ({ bytes: 100 * gib, freeInodeShare: 1 }),
      roomIn: async () => 30 * gib,
    });
    const earlier = `${automaticFolder}/abc/config`;
    for (const each of [earlier, `${automaticRepository(lab())}/config`]) host.put(each, '');
    host.programs.set('du', () => ({ stdout: `${20 * gib}\t${automaticFolder}\n` }));
    host.programs.set('rm', () => ({}));
    const hasRoom = await needRoom(host, lab(), { disk: '' } as never, neededGib).then(
      () => true,
      () => false,
    );
    assert.ok(host.files.has(earlier), "an earlier cluster's backup stays");
    return [hasRoom, host.commands.some(each => each.startsWith('rm '))];
  };
  assert.deepEqual(await Promise.all([20, 40, 50].map(isDeletedFor)), [
    [true, false],
    [true, true],
    [false, false],
  ]);
});

test('the files up to the cutoff fit, and only larger ones are left out', () => {
  const sizes = fc.array(
    fc.oneof(
      fc.nat(20),
      fc.nat(100_000),
      fc.nat(30).map(power => 2 ** power - 1),
    ),
  );
  const property = fc.property(sizes, fc.integer({ min: 100_000, max: 1_000_000 }), (all, roomBytes) => {
    const census = new Census();
    for (const bytes of all) census.add(bytes);
    const { fileBytesMax = Number.POSITIVE_INFINITY, files = 0 } = census.cutoff(roomBytes) ?? {};
    const kept = all.filter(bytes => bytes <= fileBytesMax);
    assert.equal(all.length - kept.length, files);
    assert.ok(kept.reduce((sum, bytes) => sum + bytes, 0) <= roomBytes);
    const withNext = all.filter(bytes => bytes <= 1.1 * fileBytesMax + 2);
    assert.ok(files === 0 || withNext.reduce((sum, bytes) => sum + bytes + 512, 0) > roomBytes);
  });
  fc.assert(property, { numRuns: 2000 });
});

test('a path keeps its bytes on the way through the API, and one in UTF-8 stays as it is', () => {
  const pieces = fc.constantFrom(
    '/',
    'a',
    '\xe9',
    '\xe2\x82',
    ...['ä', '😀', '\uFFFD', '\u{10FEE9}'].map(rawOf),
  );
  fc.assert(
    fc.property(fc.array(pieces), parts => {
      const raw = parts.join('');
      assert.equal(unescapedPath(Buffer.from(escapedPath(raw)).toString()), raw);
    }),
  );
  assert.equal(escapedPath(rawOf('/ä 😀')), '/ä 😀');
});
