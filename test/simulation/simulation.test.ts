// Runs the scenarios as tests. Also checks that the same seed always gives the same trace, and that another seed gives a different trace.
import assert from 'node:assert/strict';
import { constants, setPriority } from 'node:os';
import { test } from 'node:test';
import { scenarios } from './scenarios.ts';

/** Differs from the default of `npm run sim`, so that developers and the test suite try different seeds. */
const firstSeed = 1000;

/** `all` is for `make test-faults`, `one` for CI, and `quick` for `make test`. */
const { SEEDS: mode = 'all' } = process.env;
assert.match(mode, /^(all|one|quick)$/, 'invalid value for SEEDS');

/** One seed of these takes more than a second and a half, so `quick` leaves them to CI. */
const slow = new Set(
  `S13 S17 S21 S34 S47 S54a S54b S54c S58 S60b S60c S60d S62 S65 S66 S67 S68 S68b S70d S72 S73 S90 S91 S91b S96 S100 S102 S110 S111 S130
S131 S133 S134 S135 S137 S138 S141 I10`.split(/\s/),
);
/** Their traces are compared in every mode. */
const alwaysReplayed = ['S3', 'S60'];

// Time is virtual here, so give way to tests that depend on real time.
setPriority(constants.priority.PRIORITY_LOW);

test('the slow scenarios exist', () => {
  assert.deepEqual([...slow.difference(new Set(scenarios.map(({ name }) => name)))], []);
});

for (const { name, title, seeds: all, run } of scenarios) {
  if (mode === 'quick' && slow.has(name)) continue;
  const isReplayed = mode === 'all' || alwaysReplayed.includes(name);
  const seeds = mode === 'all' ? all : isReplayed ? 2 : 1;
  test(`${title} (${seeds} seeds)`, async () => {
    const traces: string[] = [];
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) traces.push((await run(seed)).traceHash());
    if (!isReplayed) return;
    assert.notEqual(traces[0], traces[1], 'the seed has no effect');
    const again = (await run(firstSeed)).traceHash();
    assert.equal(again, traces[0], 'the run depends on something outside the simulation');
  });
}
