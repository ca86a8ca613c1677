// Where the copies of the shared folders go, how they move, and what the log allows.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decideStorage,
  homeWork,
  isStandbyExcused,
  removalDisruption,
  wantsHandover,
  whyNoCopy,
} from '../../../src/model/placement.ts';
import { newProblem } from '../../../src/model/problems/catalogue.ts';
import {
  changeStorage,
  copiesOf,
  emptyStorage,
  isGivenUp,
  recoveredStorage,
  type Storage,
  type StorageChange,
} from '../../../src/model/state/storage.ts';
import type { RoleStatus } from '../../../src/model/statuses.ts';
import type { ClusterView, ViewNode } from '../../../src/model/view.ts';
import { replacedAfterMs, wantedSizeGib } from '../../../src/model/volume-sizes.ts';
import { readyReport } from '../../../src/reconcile/reconciler.ts';
import { clusterView, operatorDrain, storageOn, viewNode } from './views.ts';

type Member = Partial<ViewNode> & { status?: RoleStatus };

/** Members whose copies work. A resync ends only in `settle`. */
class Lab {
  storage: Storage;
  readonly members: Record<string, Member>;
  more: Partial<ClusterView> = {};

  constructor(members: Record<string, Member>, storage = emptyStorage) {
    this.members = members;
    this.storage = storage;
  }

  get view(): ClusterView {
    const { storage } = this;
    const nodes = Object.entries(this.members).map(([id, { status, ...node }]) => {
      const disk = storage.disks.find(each => each.node === id)?.disk ?? '';
      const workingCopies = copiesOf(storage).map(each => each.id);
      const usual = { disk, capacityGib: 20, workingCopies, servedCopy: storage.volume?.server.id };
      return viewNode({
        id,
        reports: [{ ...readyReport('home', 'copy'), status: { ...usual, ...status } }],
        ...node,
      });
    });
    const settings = { home: { version: 1, settings: { storage: 'replicated' } } };
    return clusterView({ self: { id: 'a', name: 'a', ip: '' }, nodes, storage, settings, ...this.more });
  }

  node = (id: string) => this.view.nodes.find(each => each.id === id) ?? assert.fail(id);

  apply(change: StorageChange): void {
    const next = changeStorage(
      this.storage,
      { from: this.storage.version, change },
      this.storage.version + 1,
    );
    this.storage = typeof next === 'string' ? assert.fail(next) : next;
  }

  /** Plays the leader and the server. Returns each arrangement on the way, with the server first. */
  settle(): string {
    const seen = new Set<string>();
    for (let round = 0; round < 20; round++) {
      const { volume } = this.storage;
      const [decision] = decideStorage(this.view);
      if (volume?.isNew) this.apply({ kind: 'formatted', atMs: 1 });
      else if (decision?.kind === 'change-storage') this.apply(decision.change);
      else if (volume?.standby && !volume.isStandbyCurrent)
        this.apply({ kind: 'confirm', isStandbyCurrent: true });
      else if (wantsHandover(this.view)) this.apply({ kind: 'hand-over' });
      else return [...seen].join(' ');
      seen.add(
        copiesOf(this.storage)
          .map(({ node, disk }) => node + disk)
          .join('+'),
      );
    }
    return assert.fail('the copies keep moving');
  }

  remove(node: string): void {
    this.more = {
      operations: [{ kind: 'remove', outcome: 'running', node } as ClusterView['operations'][number]],
    };
  }
}

const stale = { kind: 'confirm', isStandbyCurrent: false } as const;

test('of a handover and the loss of the standby, only the first in the log takes effect', () => {
  const before = storageOn('a', 'b');
  const after = (change: StorageChange) => changeStorage(before, { from: 3, change }, 4) as Storage;
  const handover = { kind: 'hand-over' } as const;
  assert.equal(changeStorage(after(handover), { from: 3, change: stale }, 5), 'storage-changed-meanwhile');
  assert.equal(changeStorage(after(stale), { from: 3, change: handover }, 5), 'storage-changed-meanwhile');
  assert.equal(changeStorage(after(stale), { from: 4, change: handover }, 5), 'unsafe-storage-change');
});

test('a replaced copy is given up only when the new one is current, and a later one never', () => {
  const lab = new Lab({}, storageOn('a', 'b'));
  const givenUp = () => [1, 2, 4, 99].filter(id => isGivenUp(lab.storage, id));
  lab.apply({ kind: 'place-standby', place: { node: 'c', disk: '' } });
  lab.apply(stale);
  assert.deepEqual(givenUp(), []);
  lab.apply({ kind: 'confirm', isStandbyCurrent: true });
  assert.deepEqual(givenUp(), [2]);
  lab.apply({ kind: 'discard' });
  assert.deepEqual(givenUp(), []);
});

test('the copies move to a cable, and then to solid-state disks, but not because an agent restarts', () => {
  const [spinning, solid] = [false, true].map(isSolidState => ({ status: { isSolidState } }));
  const lab = new Lab(
    { a: { ...solid, facts: { link: 'wireless' } }, b: { ...spinning } },
    storageOn('a', 'b'),
  );
  lab.members.c = { ...spinning };
  assert.equal(lab.settle(), 'b+a b+c');
  Object.assign(lab.members, { d: solid, e: solid });
  assert.match(lab.settle(), /(d\+e|e\+d)$/);
  Object.assign(lab.members, { d: {}, f: solid });
  assert.equal(lab.settle(), '');
});

test('a standby whose agent is away keeps its copy for as long as DRBD keeps it current', () => {
  const lab = new Lab(
    { a: {}, b: { state: 'dead', awayMs: 2 * replacedAfterMs }, c: {} },
    storageOn('a', 'b'),
  );
  assert.deepEqual(decideStorage(lab.view), []);
  lab.apply(stale);
  assert.equal(lab.settle(), 'a+c');
});

test('a copy that may be the newer one is never given up, after a recovery or an accepted loss', () => {
  const lab = new Lab({ a: {}, b: {}, c: {} }, recoveredStorage(storageOn('a', 'b'), 100));
  assert.deepEqual([lab.storage.volume?.standby, isGivenUp(lab.storage, 2)], [undefined, false]);
  lab.apply({ kind: 'accept-loss', id: 2 });
  lab.settle();
  assert.deepEqual([lab.storage.volume?.server.id, isGivenUp(lab.storage, 1)], [2, false]);
  assert.ok(lab.storage.volume?.isStandbyCurrent && lab.storage.volume.standby?.id !== 1);
});

test('the second suitable member gets the second copy, and a larger one moves nothing', () => {
  const lab = new Lab({ a: {} });
  assert.equal(lab.settle(), 'a');
  Object.assign(lab.members, {
    b: { tags: { kind: 'laptop' } },
    c: { status: { obstacle: newProblem('own-drbd') } },
    d: { status: { capacityGib: 3 } },
  });
  assert.equal(lab.settle(), '');
  assert.deepEqual(
    [...'bcd'].map(id => whyNoCopy(lab.view, lab.node(id))),
    ['is a laptop', 'has a DRBD of its own', 'has room for only 3 of 4 GiB'],
  );
  lab.members.e = {};
  assert.equal(lab.settle(), 'a+e');
  lab.members.f = { status: { capacityGib: 1000 } };
  assert.equal(lab.settle(), '');
});

test('a disk gets a copy: on the only machine, the server, the standby or a third member', () => {
  const moves = (ids: string, node: string) => {
    const lab = new Lab(Object.fromEntries([...ids].map(id => [id, {}])), storageOn('a', ids[1]));
    lab.apply({ kind: 'add-disk', place: { node, disk: '1' } });
    return lab.settle();
  };
  assert.deepEqual(
    [moves('a', 'a'), moves('abc', 'a'), moves('abc', 'b'), moves('abc', 'c')],
    ['a+a1 a1+a a1', 'b+a b+a1', 'a+b1', 'a+c1'],
  );
});

test('a drain waits for the server to move, and the only voter gets it back', () => {
  const lab = new Lab(
    { a: { drain: operatorDrain('fans') }, b: { standing: 'learner' } },
    storageOn('a', 'b'),
  );
  assert.equal(homeWork(lab.view, lab.node('a')).length, 1);
  assert.equal(lab.settle(), 'b+a');
  assert.deepEqual(homeWork(lab.view, lab.node('a')), []);
  lab.members.a = {};
  assert.equal(lab.settle(), 'a+b');
});

test('a member is removed only after its copy has moved', () => {
  const lab = new Lab({ a: {}, b: {}, c: {} }, storageOn('a', 'b'));
  lab.remove('a');
  assert.equal(removalDisruption(lab.view, 'a')?.isPermanent, false);
  lab.settle();
  assert.deepEqual(
    copiesOf(lab.storage).map(({ node }) => node),
    ['b', 'c'],
  );
  assert.equal(removalDisruption(lab.view, 'a'), undefined);
  assert.equal(
    removalDisruption(new Lab({ a: {}, b: { state: 'dead' } }, storageOn('a', 'b')).view, 'a')?.isPermanent,
    true,
  );
});

test('while the server is away, its standby stays. It takes over from a removed server only if it is current', () => {
  const away = new Lab({ a: { state: 'dead' }, b: { tags: { kind: 'laptop' } }, c: {} }, storageOn('a', 'b'));
  assert.deepEqual(decideStorage(away.view), []);
  assert.equal(new Lab({ b: {}, c: {} }, storageOn('a', 'b')).settle(), 'b+a b b+c');
  const lab = new Lab({ b: {}, c: {} }, storageOn('a', 'b'));
  lab.apply(stale);
  assert.deepEqual(decideStorage(lab.view), []);
});

test('the volume keeps most of the remaining room free, and a single copy leaves room for a smaller second disk', () => {
  const sizeFor = (sizeGib: number, usedGib: number, limitGib: number, hasTwoCopies = true) =>
    wantedSizeGib({ sizeGib, usedGib, limitGib, hasTwoCopies });
  assert.deepEqual(
    [sizeFor(0, 0, 1, false), sizeFor(0, 0, 20, false), sizeFor(0, 0, 3600, false)],
    [1, 4, 360],
  );
  assert.deepEqual(
    [sizeFor(4, 0, 9), sizeFor(360, 0, 3600), sizeFor(2700, 1700, 3600), sizeFor(2700, 1900, 3600)],
    [7, 2700, 2700, 3175],
  );
  assert.equal(sizeFor(3598, 3597, 3600), 3600);
});

test('the volume grows only as far as both disks allow, and not while the room on one is unknown', () => {
  const sizeWith = (b: Member) => {
    const lab = new Lab({ a: { status: { wantedGib: 9 } }, b }, storageOn('a', 'b'));
    lab.settle();
    return lab.storage.volume?.sizeGib;
  };
  const status = { capacityGib: 6 };
  assert.deepEqual(
    [sizeWith({ status }), sizeWith({ status, state: 'dead' }), sizeWith({ reports: [] })],
    [6, 4, 4],
  );
});

test('a copy leaves a full disk, but only for one with twice the room', () => {
  const lab = new Lab(
    { a: { status: { usedGib: 4 } }, b: { status: { capacityGib: 4 } }, c: { status: { capacityGib: 7 } } },
    storageOn('a', 'b'),
  );
  assert.equal(lab.settle(), '');
  lab.members.c = { status: { capacityGib: 8 } };
  assert.equal(lab.settle(), 'a+c');
});

/** The standby b of a volume with 2 TiB of files is stale. */
function largeLab(b: Member): Lab {
  const { facts = {} } = b;
  const status = { capacityGib: 8000, usedGib: 2048 };
  const lab = new Lab(
    { a: { status, facts }, b: { status, ...b }, c: { status, facts } },
    storageOn('a', 'b'),
  );
  lab.apply({ kind: 'grow', sizeGib: 3000 });
  lab.apply(stale);
  return lab;
}
const hourMs = 3_600_000;

test('a standby may be away for as long as a full copy would take, and a day longer if that was planned', () => {
  const isReplaced = (hours: number, b: Member) =>
    decideStorage(largeLab({ awayMs: hours * hourMs, ...b }).view).length > 0;
  const cases: Member[] = [
    { state: 'dead' },
    { state: 'dead', drain: operatorDrain('fans') },
    { state: 'left' },
    { state: 'dead', facts: { link: 'wireless' } },
  ];
  assert.deepEqual(
    cases.map(b => [15, 16, 40, 62].find(hours => isReplaced(hours, b))),
    [16, 40, 40, 62],
  );
});

test('a copy that returns is used again, unless its successor is nearly done', () => {
  const standbyAfter = (syncedPercent: number) => {
    const lab = largeLab({});
    lab.apply({ kind: 'place-standby', place: { node: 'c', disk: '' } });
    lab.members.a = { status: { ...lab.members.a?.status, syncedPercent } };
    for (const decision of decideStorage(lab.view))
      if (decision.kind === 'change-storage') lab.apply(decision.change);
    assert.deepEqual(decideStorage(lab.view), []);
    const { standby, replaced = [] } = lab.storage.volume ?? {};
    return [standby?.node, standby?.hasFiles, replaced.map(({ node }) => node)];
  };
  assert.deepEqual(standbyAfter(60), ['b', true, []]);
  assert.deepEqual(standbyAfter(80), ['c', false, ['b']]);
});

test('the standby keeps the files from before a repair, until it is known that nothing is lost', () => {
  const after = (outcome: 'repaired' | 'lossy' | 'failed') => {
    const lab = new Lab({ a: {}, b: { state: 'dead', awayMs: 99 * hourMs }, c: {} }, storageOn('a', 'b'));
    lab.apply({ kind: 'repair', mayZeroLog: false });
    lab.apply({ kind: 'repaired', outcome });
    return lab;
  };
  assert.equal(after('repaired').settle(), 'a+c');
  for (const lab of [after('lossy'), after('failed')]) {
    assert.deepEqual(decideStorage(lab.view), []);
    assert.throws(() => lab.apply({ kind: 'confirm', isStandbyCurrent: true }), /unsafe-storage-change/);
    lab.apply({ kind: 'accept-repair' });
    assert.equal(lab.settle(), 'a+c');
  }
});

test('the volume does not grow into a disk that its copy has not reached', () => {
  const lab = new Lab({ a: { status: { wantedGib: 9 } }, b: {} }, storageOn('a', 'b'));
  lab.apply({ kind: 'add-disk', place: { node: 'b', disk: '1' } });
  assert.equal(lab.settle(), 'a+b1');
  assert.equal(lab.storage.volume?.sizeGib, 9);
});

test('a server whose copy has failed is stale from the entry that replaces it', () => {
  const lab = new Lab({}, storageOn('a', 'b'));
  lab.apply({ kind: 'fail-over' });
  assert.equal(lab.storage.volume?.server.node, 'b');
  for (const kind of ['fail-over', 'hand-over'] as const)
    assert.throws(() => lab.apply({ kind }), /unsafe-storage-change/);
});

test('the server goes on alone before the only voter may stop, and for no other standby', () => {
  const isExcused = (phase: 'draining' | 'drained', standing: ViewNode['standing']) =>
    isStandbyExcused(
      new Lab({ a: { drain: { ...operatorDrain('fans'), phase } }, b: { standing } }, storageOn('b', 'a'))
        .view,
    );
  assert.deepEqual(
    [isExcused('drained', 'learner'), isExcused('draining', 'learner'), isExcused('drained', 'voter')],
    [true, false, false],
  );
});
