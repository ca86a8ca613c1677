// Declares tests with special requirements, such as root or SLURM, and skips them on machines that do not meet the requirements.

import { type TestContext, test } from 'node:test';
import { commandsInProgress } from './lab/machine.ts';
import { checkKernels, explainFailure } from './post-mortem.ts';

/**
 * Returns a function that declares a test, like `test` of Node. If the test fails, its machines are examined.
 * @param missing the reason to skip the tests; undefined if they can run
 * @param timeoutMs timeout of each test; default: no timeout, because every wait in these tests has its own
 */
export function testUnless(missing: string | undefined, timeoutMs?: number) {
  const options = missing === undefined ? {} : { skip: missing };
  return (title: string, run: (t: TestContext) => void | Promise<void>): void => {
    test(title, options, t => {
      let hasFailedPart = false;
      t.afterEach(part => {
        hasFailedPart ||= !part.passed;
      });
      // A hook also runs after a timeout. This one is the first, so the test's own hooks have not stopped the machines yet.
      t.after(() => (t.passed && !hasFailedPart ? undefined : explainFailure()));
      // A failed kernel fails a test that has not noticed, and replaces the error of one that has.
      return within(timeoutMs, Promise.try(run, t)).finally(checkKernels);
    });
  };
}

export class TimeoutError extends Error {}

/** Node's own timeout would not say what the test was waiting for, and CI keeps only the error. */
export async function within<Result>(timeoutMs: number | undefined, work: Promise<Result>): Promise<Result> {
  if (timeoutMs === undefined) return await work;
  const { promise: late, reject } = Promise.withResolvers<never>();
  using _timer = setTimeout(
    () => reject(new TimeoutError([`timed out after ${timeoutMs} ms`, ...commandsInProgress()].join('\n'))),
    timeoutMs,
  );
  return await Promise.race([work, late]);
}
