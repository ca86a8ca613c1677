// Limits of this folder, with units and rationale.

/** How long a node may keep an exclusive role after its log was last confirmed to be up to date. The lease is long enough to survive a few lost heartbeats, and short enough that users hardly notice when the role moves. */
export const roleLeaseMs = 2500;
/** Minimum time that a role's next holder waits after the previous holder's lease expires. This allows for clock drift and the time it takes to kill a process. */
export const roleLeaseMarginMs = 500;
/** Maximum number of steps per role in a single pass. A normal plan is far shorter. */
export const stepsPerPassMax = 20;
/** Maximum number of attempts per pass when a step fails with a temporary error. If all attempts fail, the step is retried in the next pass. */
export const attemptsMax = 5;
/** Initial delay before retrying a failed step. The delay doubles after each failure. */
export const attemptWaitMs = 100;
