// Limits and pauses of the SLURM benchmark.

/** Default number of joins of each kind (--runs). */
export const defaultRuns = 5;
/** Default number of machines that join at once with each method (--together). */
export const defaultTogether = 20;
/** Interval at which the benchmark checks the state of a node. It is far shorter than the measured times. */
export const checkMs = 20;
/** Timeout for a join, including the first job. It is ten times the longest measured time. */
export const joinTimeoutMs = 60_000;
/** Timeout for simultaneous joins. They take longer, because all processes share the same cores. */
export const togetherTimeoutMs = 180_000;
/** Number of leadership transfers, and number of controller moves. */
export const moves = 5;
/** Pause before and after each move. */
export const cooldownMs = 3_000;
/** Timeout for the submission of a job. Without it, SLURM's clients would retry for more than a minute. */
export const submitTimeoutMs = 30_000;
