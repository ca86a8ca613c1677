// Limits of the tests on a real tailnet, with their units and reasons.

/** Timeout for compiling tailscale, tailscaled and headscale. It is long enough for two slow cores without a build cache. */
export const buildTimeoutMs = 2_700_000;
/** Timeout for the start of headscale, which usually takes less than a second. */
export const controlReadyTimeoutMs = 30_000;
/** Timeout for signing in. It needs only a few round trips, but the tests may run on two busy cores. */
export const joinTimeoutMs = 60_000;
/** Timeout for a `headscale` command, which connects to the server's unix socket. */
export const controlCommandTimeoutMs = 20_000;
/** Number of failed logouts in a row after which tailscaled is restarted. Each attempt takes about 100 ms, and the second one usually succeeds. */
export const logoutAttemptsMax = 20;
