// What the journeys in test/e2e share: steps that build on each other, and a cluster that is set up as the documentation says.
import { basename } from 'node:path';
import { after, type TestContext } from 'node:test';
import { exec } from './exec.ts';
import type { Host } from './lab/host.ts';
import type { Lab } from './lab/lab.ts';
import { missingFor, missingForSystemd } from './lab/requirements.ts';
import { missingForPackage } from './package/requirements.ts';
import { testUnless } from './test-unless.ts';

const stepTimeoutMs = 1_500_000;
const labs: Lab[] = [];

export const missingForClusters = () =>
  missingForSystemd() ?? missingForPackage() ?? missingFor({ 'mkfs.ext4': 'e2fsprogs', python3: 'python3' });

/**
 * Returns a function that declares the next step of a journey. The steps after a failed one are skipped.
 * @param lacking why this journey cannot run on this computer. `make test-e2e` then fails
 * @param timeoutMs of each step
 */
export function journey(
  lacking?: string,
  timeoutMs = stepTimeoutMs,
): (title: string, run: (t: TestContext) => Promise<void>) => void {
  const missing = missingForClusters() ?? lacking;
  const test = testUnless(missing, timeoutMs);
  if (missing !== undefined) {
    test(`journey ${basename(process.argv[1] ?? '', '.test.ts')}`, () => {});
    return () => {};
  }
  after(() => Promise.all(labs.map(lab => lab.stop())));
  let hasFailed = false;
  return (title, run) =>
    test(title, t => {
      if (hasFailed) return t.skip('an earlier step failed');
      t.after(() => {
        hasFailed = !t.passed;
      });
      return run(t);
    });
}

/** Runs a script in root's folder, and resolves with its output. It must succeed, and has time to reach the timeouts of clusterctl. */
export const asRoot = (host: Host, script: string) =>
  exec(host, ['bash', '-eo', 'pipefail', '-c', `cd /root; ${script}`], { timeoutMs: stepTimeoutMs });

export const waitForHealthy = (host: Host) => asRoot(host, 'clusterctl wait --for healthy --timeout 8m');

export async function joinCluster(host: Host, member: Host): Promise<void> {
  await asRoot(host, await asRoot(member, 'clusterctl invite'));
}

/** Has the journey stop these hosts after its last step. Does nothing in other tests. */
export function stopAfterJourney(lab: Lab): void {
  labs.push(lab);
}
