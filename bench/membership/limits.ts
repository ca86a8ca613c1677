// Limits, pauses and counts of the membership benchmark.

/** Timeout for all agents to start. It is long, because up to 48 Node processes share two cores. */
export const listenTimeoutMs = 180_000;
/** Timeout for a cluster to form. It is a hundred times as long as Serf needs with 48 agents. */
export const formTimeoutMs = 120_000;
/**
 * Pause between the formation of a cluster and the first failure. In this time, the agents elect a leader and close the unused streams,
 * which takes 30 s.
 */
export const settleMs = 40_000;
/** Pause after each failure, so that its effects are over before the next one. */
export const cooldownMs = 3_000;
/** Maximum random delay before a failure. It covers several probe periods (1 s in both programs), so that failures occur in all phases. */
export const phaseMaxMs = 3_000;
/** Timeout for all agents to mark a member as failed. The longest time measured with Serf was 12.3 s. */
export const detectionTimeoutMs = 60_000;

/**
 * Interval at which the benchmark checks the logs of the agents. It does not affect the results, which use the time at which each log line
 * arrived.
 */
export const checkMs = 20;
