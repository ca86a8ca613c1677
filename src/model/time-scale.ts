// The one scale of time. A test on real hosts shortens the long waits with it (test/harness/rows). This is all that the model reads from outside.

/** The agent's environment must have this very sentence, so that no lab turns it on by accident. */
export const shortWaits = {
  variable: 'TEST_SHORT_WAITS',
  value: 'this-is-a-test-and-may-lose-data',
} as const;

const timeScale = process.env[shortWaits.variable] === shortWaits.value ? 10 : 1;

/** Marks how long ClusterOS waits before it acts or looks again. Never use it for a lease, or for the time limit of real work. */
export const longWaitMs = (ms: number): number => ms / timeScale;
