// Limits and timeouts of the lab, each with its unit and reason.

/** Maximum number of hosts in a lab. The SLURM benchmark uses more than 40. */
export const hostsMax = 64;
/** MTU of a tailnet interface in bytes, so that large messages are split into packets as in production. */
export const mtuBytes = 1280;
/** MTU in bytes of the Ethernet network on which a tailnet runs. */
export const groundMtuBytes = 1500;

/** Timeout for booting a host: it takes a second, but over a minute with its own kernel while others boot too. */
export const bootTimeoutMs = 180_000;
/** Timeout from the start of nsenter until its child process exists. */
export const launchTimeoutMs = 30_000;
/** Interval in milliseconds between checks for a new child process. A fork takes about one millisecond. */
export const launchPollMs = 2;
/** Default timeout of `run`, so that no command hangs forever. */
export const runTimeoutMs = 30_000;
/**
 * Time that `exited` waits for the remaining output. It does not wait until the pipe is closed, because a daemon can keep its parent's pipe
 * open.
 */
export const drainMs = 300;
/** Maximum number of output lines to keep for each process. Otherwise, a daemon with a lot of output could fill the memory. */
export const keptLinesMax = 20_000;
/** Interval between reads of a process's log file. */
export const followPollMs = 40;
/** Timeout for a killed process to disappear. The kernel must free its memory first, and its parent must reap it. */
export const deathTimeoutMs = 10_000;
/** Interval between checks for killed processes that still exist. */
export const deathPollMs = 10;
/** Timeout of one `ip` or `bridge` command. It usually takes milliseconds, but deleting a namespace waits for the kernel's cleanup. */
export const networkCommandTimeoutMs = 20_000;
/** Timeout of one probe in `reaches`. The lab's network responds within a millisecond. */
export const reachTimeoutMs = 1_000;
/** Default timeout of `waitFor`. */
export const waitTimeoutMs = 20_000;
/** Interval between checks in `waitFor`. Some checks run clusterctl, so the interval should not be much shorter. */
export const waitPollMs = 50;

/** Timeout for the start of an agent. It writes its first log line after about 0.3 s, but has needed over 20 s beside starting k3s servers. */
export const agentReadyTimeoutMs = 60_000;
/** Timeout of a clusterctl command that sends a single request to the local agent. */
export const clusterctlTimeoutMs = 15_000;
/** Time that an agent has after SIGTERM to notify its peers and save its data, before it is killed, as in its systemd unit. */
export const agentStopTimeoutMs = 30_000;

/**
 * Timeout of one write. It is longer than the agent's own retries, so that the client usually gets a response. After the timeout, the
 * outcome of the write is unknown.
 */
export const writeTimeoutMs = 5_000;
/**
 * Maximum pause of a client between two writes. With this pause, a trial writes a few thousand log entries, fewer than the log keeps after
 * a snapshot.
 */
export const writePauseMaxMs = 80;
/**
 * Timeout until writes continue after a failure, or until all logs agree. It allows for several elections on two busy cores, plus the
 * client's retries.
 */
export const recoveryTimeoutMs = 30_000;
