// Declares tests with special requirements, such as root or SLURM, and skips them on machines that do not meet the requirements.

import { type TestContext, test } from 'node:test';
import { checkKernels, explainFailure } from './post-mortem.ts';

/**
 * Returns a function that declares a test, like `test` of Node. If the test fails, its machines are examined.
 * @param missing the reason to skip the tests; undefined if they can run
 * @param timeoutMs timeout of each test; default: no timeout, because every wait in these tests has its own
 */
export function testUnless(missing: string | undefined, timeoutMs?: number) {
  const options = missing === undefined ? { ...(timeoutMs && { timeout: timeoutMs }) } : { skip: missing };
  return (title: string, run: (t: TestContext) => void | Promise<void>): void => {
    test(title, options, t => {
      let hasFailedPart = false;
      t.afterEach(part => {
        hasFailedPart ||= !part.passed;
      });
      // A hook also runs after a timeout. This one is the first, so the test's own hooks have not stopped the machines yet.
      t.after(() => (t.passed && !hasFailedPart ? undefined : explainFailure()));
      // A failed kernel fails a test that has not noticed, and replaces the error of one that has.
      return Promise.try(run, t).finally(checkKernels);
    });
  };
}
