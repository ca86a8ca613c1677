// Shared limits for the integrations, with units and rationale. Integration-specific limits belong in that integration's folder.

/** Timeout for commands that read local state, such as munge. Slower commands have their own timeouts. */
export const commandTimeoutMs = 10_000;
/** Timeout for commands that make systemd reload its units, including `systemctl mask`. A reload runs all generators, and has taken 20 s on an emulated machine. Retrying with a shorter timeout only queues more reloads. */
export const systemdReloadTimeoutMs = 90_000;
/** How long to wait for a daemon's PID file after starting the daemon in the background (measured for slurmctld: 4 to 20 ms). */
export const daemonAppearTimeoutMs = 3000;
/** How long to keep reading output after a program exits. A daemon started by the program may keep the pipe open indefinitely. */
export const outputDrainMs = 100;
/** A process that has not ended this long after SIGKILL is waiting for a file system. */
export const stuckAfterMs = 1000;
/** Maximum size of a command's output, in bytes. Further output is discarded, so that a program cannot exhaust the agent's memory. */
export const outputBytesMax = 1024 * 1024;
/** Timeout for `slurmd -V`, `k3s --version` and `uname`. A version that is missed stays unknown, and k3s has needed 7 s on an overloaded machine. */
export const versionQueryTimeoutMs = 15_000;
/** Earliest plausible time, in milliseconds since the Unix epoch (1 January 2026). ClusterOS did not exist before then, so a clock that shows an earlier time was never set. */
export const clockEarliestMs = 1_767_225_600_000;
/** Lowest UID and GID of an ordinary user. Lower IDs belong to the system (Debian policy, 9.2.2). */
export const firstUserId = 1000;
/** Maximum number of symbolic links to follow in one path, as in Linux. */
export const linksMax = 40;
/** If a user takes a port of the cluster again within this time, a program of that user is competing with the daemon for the port. */
export const portRetakenMs = 60_000;
/** How long to wait for a killed process to close its sockets. A process with many gigabytes of memory needs seconds to exit. */
export const portReleaseMs = 5000;
/** Polling interval while waiting for a killed process to close its sockets. */
export const portReleasePollMs = 20;
/** The home folders are reported as not responding if an access takes longer than this. */
export const homeAnswerTimeoutMs = 15_000;
/** A file system that takes longer than this to report its size counts as not responding. */
export const spaceTimeoutMs = 10_000;
/** Timeout for mounting the home folders. If the NFS server is down, the mount is retried on the next pass. */
export const mountTimeoutMs = 30_000;
