// Limits for the users integration, with units and rationale.

/** Timeout for useradd and similar programs. They take a few milliseconds, but can wait up to 15 s for the lock on /etc/passwd. */
export const accountTimeoutMs = 20_000;
/** Delay between killing a deleted user's processes and running userdel. If any processes are still running, userdel fails and is retried on the next pass. */
export const processEndMs = 200;
