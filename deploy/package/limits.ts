// Build limits, each with its unit and reason.

/** Timeout for a single build command, in milliseconds. The slowest command, xz, takes 60 s for the whole package on two slow cores. */
export const programTimeoutMs = 600_000;
/** Maximum command output, in bytes. This is enough for warnings and a large folder listing. */
export const outputBytesMax = 16 * 2 ** 20;
/** Width of the help text in manual pages, in characters. */
export const helpColumns = 80;
