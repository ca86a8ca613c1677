// Shared limits for the integrations, with units and rationale. Integration-specific limits belong in that integration's folder.

/** How long a node may keep an exclusive role after its log was last confirmed to be up to date. The lease is long enough to survive a few lost heartbeats, and short enough that users hardly notice when the role moves. */
export const roleLeaseMs = 2500;
/** Role lease duration in a single-member cluster. No other node can take the role, so a long lease is safe. The node then keeps the role even if a resource-intensive job stalls the agent. */
export const roleLeaseAloneMs = 60_000;
/** Minimum interval between role lease renewals. This is shorter than the heartbeat interval, so that every heartbeat renews the lease. A follower's lease is already two heartbeats old when it is renewed, so skipping renewals would leave almost no time for a late heartbeat. */
export const roleLeaseRenewMs = 200;
/** Minimum time that a role's next holder waits after the previous holder's lease expires. This allows for clock drift and the time it takes to kill a process. */
export const roleLeaseMarginMs = 500;
/** Interval at which the next holder of an exclusive role checks whether it may start. */
export const exclusiveRolePollMs = 50;
/** Timeout for commands that read local state, such as munge. Slower commands have their own timeouts. */
export const commandTimeoutMs = 10_000;
/** Timeout for commands that make systemd reload its units, including `systemctl mask`. A reload runs all generators, and has taken 20 s on an emulated machine. Retrying with a shorter timeout only queues more reloads. */
export const systemdReloadTimeoutMs = 90_000;
/** How long to wait for a daemon's PID file after starting the daemon in the background (measured for slurmctld: 4 to 20 ms). */
export const daemonAppearTimeoutMs = 3000;
/** How long to keep reading output after a program exits. A daemon started by the program may keep the pipe open indefinitely. */
export const outputDrainMs = 100;
/** Minimum number of finished operations retained in the log after pruning. If the log contains fewer than this, no join operation has been pruned yet. */
export const joinHistoryMin = 100;
/** Maximum size of a command's output, in bytes. Further output is discarded, so that a program cannot exhaust the agent's memory. */
export const outputBytesMax = 1024 * 1024;
/** Maximum number of steps per role in a single pass. A normal plan is far shorter. */
export const stepsPerPassMax = 20;
/** Maximum number of attempts per pass when a step fails with a temporary error. If all attempts fail, the step is retried in the next pass. */
export const attemptsMax = 5;
/** Initial delay before retrying a failed step. The delay doubles after each failure. */
export const attemptWaitMs = 100;
/** Maximum length of a report message, in characters. */
export const detailLengthMax = 300;
/** Timeout for nvidia-smi, which needs a second or two to wake GPUs that are not in persistence mode. If the driver hangs, agent startup is delayed by this long. */
export const gpuQueryTimeoutMs = 5000;
/** Timeout for `slurmd -V`, `k3s --version` and `uname`. These commands run in parallel with nvidia-smi, so they do not delay agent startup. */
export const versionQueryTimeoutMs = 2000;
/** Maximum number of capabilities that a machine reports: half of what a member record can hold (see `capabilitiesMax` in the membership module). */
export const machineCapabilitiesMax = 32;
/** Maximum length of one capability, in characters. This limits the combined size of all capabilities to a quarter of a member record. */
export const machineCapabilityLengthMax = 128;
/** Interval between checks for changes in a state folder. The interval is short because changes that have not yet been copied are lost if the machine fails. */
export const statePollMs = 100;
/** Minimum pause after scanning a state folder, as a multiple of the scan time. With 10 000 jobs, a scan takes 0.1 s. */
export const stateRestShare = 5;
/** Maximum interval between full scans of a state folder. Full scans are needed because the more frequent checks (`statePollMs`) do not detect appends to files in nested subfolders. */
export const stateScanMs = 5000;
/** Maximum number of times to recheck a file that is missing from a state folder. SLURM briefly removes a file before it renames the new version into place. */
export const missingChecksMax = 8;
/** Delay between checks for a missing file. In total, the checks take far longer than SLURM needs to replace a file, but finish well before SLURM saves its state again. */
export const missingCheckMs = 4;
/** Resolution of file timestamps: one 10 ms timer tick plus a margin. If a file was modified less than this long before a scan, the next scan reads it again, because a second write in the same tick would not change the timestamp. */
export const changeTimeGrainMs = 12;
/** Number of files to read or write in parallel in a state folder. Node.js has only four I/O threads, so this leaves one free for the Raft log. */
export const stateFilesAtOnce = 3;
/** Maximum size of a state folder's file list, in bytes. This is ample for 200 000 files. */
export const fileListBytesMax = 64 * 1024 * 1024;
/** Maximum number of files in one copy of a state folder. This is ample for 50 000 jobs with two files each. It also keeps the manifest below 50 MB. */
export const copyFilesMax = 200_000;
/** Maximum size of one file in a copy of a state folder, in bytes. A file is held in memory while it is sent. The state file for 100 000 queued jobs is less than half this size. */
export const copyFileBytesMax = 256 * 1024 * 1024;
/** Maximum total size of the files in a copy of a state folder, in bytes. A standby node may need up to three times this much disk space. */
export const copyBytesMax = 1024 * 1024 * 1024;
/** Maximum length of a path in a copy of a state folder, in bytes. SLURM's paths are far shorter. */
export const copyPathBytesMax = 255;
/** Maximum size of a file that is hashed on the agent's main thread, in bytes. Hashing such a file takes at most a few milliseconds. Larger files are hashed on another thread. */
export const pieceBytes = 1024 * 1024;
/** Number of list entries to process per batch, so that a long list does not block the agent's event loop. */
export const pieceEntries = 1000;
/** Size of the write buffer for copied files, in bytes. Buffering lets one disk sync cover many files. */
export const storeBatchBytes = 4 * 1024 * 1024;
/** Minimum free disk space, in bytes, needed to reopen the database of copied files after a failed write. When it reopens, LevelDB flushes its log (about 4 MiB) to a new table and runs a compaction. */
export const storeRoomBytesMin = 16 * 1024 * 1024;
/** Maximum number of files to sync individually. Above this limit, the entire file system is synced instead. That is faster, but it also waits for other programs' writes. */
export const syncEachMax = 256;
/** Number of replaced state folders to keep: the latest one, and an older one in case the latest replacement was a mistake. */
export const formerFoldersKept = 2;
/** Earliest plausible time, in milliseconds since the Unix epoch (1 January 2026). ClusterOS did not exist before then, so a clock that shows an earlier time was never set. */
export const clockEarliestMs = 1_767_225_600_000;
/** Maximum number of users, domains and tags that can be granted access. */
export const accessEntriesMax = 500;
/** Lowest UID and GID of an ordinary user. Lower IDs belong to the system (Debian policy, 9.2.2). */
export const firstUserId = 1000;
/** Debian gives these IDs to the accounts of packages, such as 64030 to slurm, and systemd to the accounts of services. */
export const isSystemId = (value: number): boolean => value >= 60_000 && value <= 65_535;
/** Maximum number of symbolic links to follow in one path, as in Linux. */
export const linksMax = 40;
/** If a user takes a port of the cluster again within this time, a program of that user is competing with the daemon for the port. */
export const portRetakenMs = 60_000;
/** How long to wait for a killed process to close its sockets. A process with many gigabytes of memory needs seconds to exit. */
export const portReleaseMs = 5000;
/** Polling interval while waiting for a killed process to close its sockets. */
export const portReleasePollMs = 20;
