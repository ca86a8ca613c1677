// Contract of `LogStore`: the tests that LevelDB and the simulator's fake must both pass.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Entry } from '../../../src/election/entry.ts';
import type { LogStore } from '../../../src/election/log-store.ts';
import type { Save } from '../../../src/election/messages.ts';
import { noBase } from '../../../src/election/raft-log.ts';
import { nothingSaved } from '../../../src/election/replica.ts';
import { snapshotText } from '../../../src/election/snapshot.ts';
import { emptyState } from '../../../src/model/state/cluster-state.ts';

export interface LogStoreFixture {
  /** Opens the store. Opening it again after `close` simulates a restart. */
  open(): Promise<LogStore>;
  dispose(): Promise<void>;
}

const entry = (index: number, term: number): Entry => ({ index, term, payload: { kind: 'noop' } });
const save = (change: Partial<Save>): Save => ({
  clusterId: 'c',
  term: 1,
  votedFor: 'me',
  commitIndex: 0,
  truncateFrom: 0,
  entries: [],
  ...change,
});

const snapshotAt = (index: number) => ({
  index,
  term: 2,
  text: snapshotText({ configuration: noBase.configuration, state: emptyState }),
});

/** Opens and loads the store, runs `act`, and closes the store. Returns the loaded data. */
async function opened(
  { open }: LogStoreFixture,
  act: (store: LogStore) => Promise<void> = async () => {},
): Promise<Awaited<ReturnType<LogStore['load']>>> {
  const store = await open();
  const loaded = await store.load();
  await act(store);
  await store.close();
  return loaded;
}

const cases: Record<string, (fixture: LogStoreFixture) => Promise<void>> = {
  'a new store is empty': async fixture => assert.deepEqual(await opened(fixture), nothingSaved),
  'saved entries survive a restart': async fixture => {
    await opened(fixture, async store => {
      await store.save(save({ entries: [entry(1, 1), entry(2, 1)] }));
      await store.save(save({ term: 2, votedFor: 'you', commitIndex: 1 }));
    });
    assert.deepEqual(await opened(fixture), {
      clusterId: 'c',
      term: 2,
      votedFor: 'you',
      commitIndex: 1,
      snapshot: undefined,
      base: noBase,
      entries: [entry(1, 1), entry(2, 1)],
    });
  },
  'one write truncates the log and appends new entries': async fixture => {
    await opened(fixture, async store => {
      await store.save(save({ entries: [entry(1, 1), entry(2, 1), entry(3, 1)] }));
      await store.save(save({ term: 2, truncateFrom: 2, entries: [entry(2, 2)] }));
    });
    assert.deepEqual((await opened(fixture)).entries, [entry(1, 1), entry(2, 2)]);
  },
  'a truncation without new entries shortens the log': async fixture => {
    await opened(fixture, async store => {
      await store.save(save({ entries: [entry(1, 1), entry(2, 1), entry(3, 1)] }));
      await store.save(save({ truncateFrom: 2 }));
    });
    assert.deepEqual((await opened(fixture)).entries, [entry(1, 1)]);
  },
  'a snapshot replaces the entries up to its base and keeps the later ones': async fixture => {
    const compaction = { snapshot: snapshotAt(3), base: { ...noBase, index: 2, term: 1 } };
    await opened(fixture, async store => {
      await store.save(save({ entries: [1, 2, 3, 4].map(index => entry(index, 1)) }));
      await store.save(save({ compaction, commitIndex: 3 }));
      await store.save(save({ entries: [entry(5, 1)] }));
    });
    const { snapshot, base, entries } = await opened(fixture);
    assert.deepEqual({ snapshot, base }, compaction);
    assert.deepEqual(entries, [entry(3, 1), entry(4, 1), entry(5, 1)]);
  },
  'a snapshot from another node replaces the whole log, even if the log is longer': async fixture => {
    for (const held of [2, 9]) {
      await opened(fixture, async store => {
        await store.clear();
        await store.save(save({ entries: Array.from({ length: held }, (_, i) => entry(i + 1, 1)) }));
        const compaction = { snapshot: snapshotAt(7), base: { ...noBase, index: 7, term: 2 } };
        await store.save(save({ term: 2, truncateFrom: 1, compaction, commitIndex: 7 }));
        await store.save(save({ term: 2, entries: [entry(8, 2)] }));
      });
      const { base, entries } = await opened(fixture);
      assert.deepEqual([base.index, entries], [7, [entry(8, 2)]]);
    }
  },
  'a cleared store is empty after a restart and accepts the log of another cluster': async fixture => {
    await opened(fixture, async store => {
      await store.save(save({ entries: [entry(1, 1)] }));
      await store.clear();
    });
    const again = await opened(fixture, store =>
      store.save(save({ clusterId: 'd', entries: [entry(1, 5)] })),
    );
    assert.deepEqual(again, nothingSaved);
    assert.deepEqual((await opened(fixture)).entries, [entry(1, 5)]);
  },
};

/** Declares the suite for the stores that `makeFixture` creates. */
export function logStoreSuite(name: string, makeFixture: () => Promise<LogStoreFixture>): void {
  for (const [title, run] of Object.entries(cases)) {
    test(`${name}: ${title}`, async () => {
      const fixture = await makeFixture();
      try {
        await run(fixture);
      } finally {
        await fixture.dispose();
      }
    });
  }
}
