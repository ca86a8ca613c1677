// Limits, pauses and counts of the election benchmark.

/**
 * Number of members. Three members form the smallest cluster that can survive the loss of a member, and this is also a common size for
 * etcd.
 */
export const memberCount = 3;
/** Default number of runs for each kind of failure (--runs). */
export const defaultRuns = 15;

/** Timeout for the members to start and elect a leader. Agents first wait 3 s for other members. */
export const formTimeoutMs = 60_000;
/** Interval at which the benchmark checks whether the members have a leader. */
export const formPollMs = 100;
/** Pause between the first election and the first failure. It leaves time for V8 to compile the code. */
export const settleMs = 8_000;
/** Interval at which the benchmark checks the logs of the members. It is far shorter than the measured times. */
export const checkMs = 1;
/** Maximum random delay before a failure, so that failures occur in all phases of the heartbeat interval and of check-quorum. */
export const phaseMaxMs = 1_000;
/** Timeout for a new leader and a successful write after a failure. It is about ten election timeouts. */
export const leaderChangeTimeoutMs = 20_000;
/** Pause between two failures, after all members are running again. */
export const cooldownMs = 3_000;

/** Timeout for a request, except for the client's writes during a leader change. */
export const callTimeoutMs = 5_000;
/** Timeout for each of the client's writes during a leader change. */
export const tryTimeoutMs = 3_000;
/** Delay before the client repeats a refused write. */
export const retryMs = 2;
/**
 * If a write has no answer after this time, the client starts another one. Both programs can lose writes that were on their way to the old
 * leader.
 */
export const hedgeMs = 20;

/** Number of writes before the measurement, so that V8 has compiled the code. */
export const warmUpWrites = 300;
/** Number of measured serial writes through the leader. It is large enough for a meaningful 99th percentile. */
export const serialWrites = 500;
/** Number of writes through a follower before the measurement. */
export const forwardedWarmUpWrites = 30;
/** Number of measured writes through a follower. */
export const forwardedWrites = 150;
/** The benchmark fails if a write is still refused after this time. */
export const refusedTimeoutMs = 10_000;
/** Number of concurrent writers. Each has its own connection. */
export const writerCount = 16;
/** Duration of the measurement with concurrent writers. The warm-up before it takes half this time. */
export const concurrentMs = 8_000;

/** Pause without requests before the idle members are measured. */
export const idleSettleMs = 30_000;
/** Duration of the CPU time measurement. */
export const idleWindowMs = 60_000;
/** Time during which disk flushes are counted. */
export const traceWindowMs = 30_000;
/** Timeout for strace to attach to all threads. */
export const traceTimeoutMs = 5_000;
