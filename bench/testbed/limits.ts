// Limits that the benchmarks share.

/** Timeout for short commands, such as git and dpkg-query. */
export const commandTimeoutMs = 10_000;
/** Time for which the CPU use of other processes is measured before the benchmark starts. */
export const noiseWindowMs = 3_000;
/** MTU of a tailnet interface, in bytes. */
export const mtuBytes = 1280;
