// The room that a member offers for a copy of the shared folders, and when the quotas give way.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CopyOffer } from '../../../../src/controllers/homes/copy-offer.ts';
import { Entries } from '../../../../src/controllers/homes/entries.ts';
import { Quotas } from '../../../../src/controllers/homes/quotas.ts';
import { automaticRepository } from '../../../../src/host/automatic-backup.ts';
import type { ClusterView } from '../../../../src/model/view.ts';
import { readyReport } from '../../../../src/reconcile/reconciler.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { clusterView, storageOn, viewNode } from '../../model/views.ts';

const gib = 2 ** 30;
const serving = { ...readyReport('home', 'copy'), status: { workingCopies: [1], servedCopy: 1 } };
const ada = { name: 'ada', uid: 20_000, home: '/cluster/home/ada', quota: '10M' };

const viewOf = (id: string, more: Partial<ClusterView> = {}) =>
  clusterView({
    self: { id, name: id, ip: '100.64.0.1' },
    nodes: [viewNode({ id: 'a', reports: [serving] }), viewNode({ id: 'b' })],
    storage: storageOn('a'),
    settings: {
      home: { version: 1, settings: { storage: 'replicated' } },
      users: { version: 1, settings: { users: [ada] } },
    },
    ...more,
  });

/** It could keep a copy, and has 1 GiB beyond the system's 10. */
function nearlyFullHost() {
  const host = Object.assign(new MemoryHost(), { freeBytes: 11 * gib });
  for (const name of ['conntrack', 'drbdsetup', 'mkfs.xfs', 'rpc.nfsd', 'stat'])
    host.programs.set(name, () => ({}));
  host.put('/proc/drbd', 'version: 8.4.11');
  host.put('/proc/filesystems', 'nfsd xfs');
  return host;
}

test('a member offers the room of its automatic backup to a new copy', async () => {
  const [host, view] = [nearlyFullHost(), viewOf('b')];
  const offered = async () => (await new CopyOffer().observe(host, view, [])).capacityGib;
  assert.equal(await offered(), 1);
  host.put(`${automaticRepository(view)}/config`, '');
  host.programs.set('du', () => ({ stdout: `${20 * gib}\t.\n` }));
  assert.equal(await offered(), 21);
});

test('a member whose disk for the copy is missing says so, and does not offer the folder below it', async () => {
  const host = nearlyFullHost();
  host.programs.set('mount', () => ({ exitCode: 32, stderr: "mount: can't find UUID=1" }));
  const view = viewOf('a', { storage: { ...storageOn('a'), disks: [{ node: 'a', disk: '1' }] } });
  const { obstacle, capacityGib } = await new CopyOffer().observe(host, view, []);
  assert.deepEqual([obstacle?.code, capacityGib], ['disk-not-mounted', undefined]);
});

test('a home has no quota while a lost cluster is restored, because it may have been above it', async t => {
  const keep = t.mock.method(Quotas.prototype, 'keep', async () => []);
  const quotaAt = async (state: string) => {
    const host = nearlyFullHost();
    const restore = { kind: 'restore', outcome: 'running', steps: [{ name: 'files', state }] };
    t.mock.method(host, 'ensureFolder', () => Promise.reject(new Error('no folder is needed here')));
    await new Entries().keep(host, viewOf('a', { operations: [restore as never] }));
    return keep.mock.calls.at(-1)?.arguments[2]?.folders.find(({ path }) => path === ada.home)?.bytes;
  };
  assert.deepEqual([await quotaAt('running'), await quotaAt('done')], [0, 10 * 2 ** 20]);
});
