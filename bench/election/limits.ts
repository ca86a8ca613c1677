// Limits, pauses and counts of the election benchmark.

/**
 * Number of members. Three members form the smallest cluster that can survive the loss of a member, and this is also a common size for
 * etcd.
 */
export const memberCount = 3;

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
/** Timeout for a new leader after a failure. It is about ten election timeouts. */
export const leaderChangeTimeoutMs = 20_000;
/** Pause between two failures, after all members are running again. */
export const cooldownMs = 3_000;

/** Timeout for a request. */
export const callTimeoutMs = 5_000;

/** Number of writes before the measurement, so that V8 has compiled the code. */
export const warmUpWrites = 300;
/** Number of measured serial writes through the leader. It is large enough for a meaningful 99th percentile. */
export const serialWrites = 500;
