// Runs scenarios as tests. Also checks that the same seed always gives the same trace, and that another seed gives a different trace.
import assert from 'node:assert/strict';
import { constants, setPriority } from 'node:os';
import { test } from 'node:test';
import { scenarios } from './scenario.ts';

/** Differs from the default of `npm run sim`, so that developers and the test suite try different seeds. */
const firstSeed = 1000;

/** `TEST_SEEDS` limits the number of seeds for each scenario. With 1, traces are compared only for the scenarios in `quick`. */
const seedsMax = Number(process.env.TEST_SEEDS ?? Number.POSITIVE_INFINITY);
const quick = ['S3', 'S60'];

/**
 * Declares a test for each scenario that the test file has imported.
 * @param slow names of the scenarios that are left to `make test-faults`, which does not limit the seeds
 */
export function testScenarios(slow: readonly string[] = []): void {
  // Time is virtual here, so give way to tests that depend on real time.
  setPriority(constants.priority.PRIORITY_LOW);
  for (const { name, title, seeds: all, run } of scenarios) {
    if (slow.includes(name) && Number.isFinite(seedsMax)) continue;
    const seeds = Math.min(all, quick.includes(name) ? Math.max(2, seedsMax) : seedsMax);
    test(`${title} (${seeds} seeds)`, async () => {
      const traces: string[] = [];
      for (let seed = firstSeed; seed < firstSeed + seeds; seed++) traces.push((await run(seed)).traceHash());
      if (seedsMax === 1 && !quick.includes(name)) return;
      assert.notEqual(traces[0], traces[1], 'the seed has no effect');
      const again = (await run(firstSeed)).traceHash();
      assert.equal(again, traces[0], 'the run depends on something outside the simulation');
    });
  }
}
