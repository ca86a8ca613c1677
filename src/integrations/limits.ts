// Integration limits, with units and rationale.

/** How long a node may keep an exclusive role after its log was last confirmed to be up to date. Long enough to survive a few lost heartbeats, and short enough that users hardly notice when the role moves. */
export const roleLeaseMs = 2500;
/** Role lease duration in a single-member cluster. No other node can take the role, so the lease can be long enough to outlast an agent stall caused by a heavy job. */
export const roleLeaseAloneMs = 60_000;
/** Minimum interval between role lease renewals. This is much shorter than the lease, so that a late renewal on a busy machine does not let the lease expire. */
export const roleLeaseRenewMs = 700;
/** Minimum time the next holder waits after the previous holder's role lease expires. This allows for clock drift and the time it takes to kill a process. */
export const roleLeaseMarginMs = 500;
/** Interval at which the next holder of an exclusive role checks whether it may start. */
export const exclusiveRolePollMs = 50;
/** The supervisor tells slurmctld to save its queue and exit this long before the role lease expires. Saving takes a few milliseconds per thousand jobs. With a larger value, even a brief agent stall would stop slurmctld. */
export const controllerSaveMs = 700;
/** How long a new SLURM controller waits for the previous controller's agent to restart, if the previous controller's machine is still up. systemd restarts the agent after 5 s, and the agent then needs a few seconds to rejoin. */
export const agentRestartTimeoutMs = 15_000;
/** Timeout for commands that read local state, such as munge. Slower commands have their own timeouts. */
export const commandTimeoutMs = 10_000;
/** Timeout for connecting to a local SLURM daemon, or to slurmd on a dead member. If a dead member's slurmd does not respond, its machine is assumed to be off. */
export const slurmdAnswerTimeoutMs = 1000;
/** How long to wait for slurmctld to respond after it starts (measured: 0.05 to 3 s). If slurmctld is still loading a large queue, the next pass checks again. */
export const controllerAnswerTimeoutMs = 5000;
/** Timeout for a query to slurmctld. SLURM's own commands would retry for much longer. */
export const slurmQueryTimeoutMs = 5000;
/** Timeout for validating a configuration with slurmd. slurmd reports conflicting settings within 30 ms. If the configuration is valid, slurmd may never exit. */
export const confCheckTimeoutMs = 2000;
/** How long a daemon may take to stop before it is killed. */
export const stopDaemonTimeoutMs = 5000;
/** How long to wait for a daemon's PID file after starting the daemon in the background (measured for slurmctld: 4 to 20 ms). */
export const daemonAppearTimeoutMs = 3000;
/** Number of trailing log lines to search for the reason a daemon exited. Earlier lines may relate to older problems. */
export const logTailLines = 5;
/** How long to keep reading a program's output after it exits. A daemon started by the program may keep the pipe open indefinitely. */
export const outputDrainMs = 100;
/** Minimum number of finished operations retained in the log after pruning. If the log contains fewer than this, no join has been pruned. */
export const joinHistoryMin = 100;
/** Polling interval while waiting for a daemon or unit to start or stop. */
export const stopPollMs = 50;
/** How long slurmctld may take to list a node after its slurmd has started. This normally takes 20 ms. A node that is still missing after this time has been deleted from slurmctld. */
export const registrationTimeoutMs = 5000;
/** Polling interval while waiting for slurmd to register. */
export const registrationPollMs = 250;
/** Maximum size of a command's output, in bytes. Further output is discarded, so that a program cannot exhaust the agent's memory. */
export const outputBytesMax = 1024 * 1024;
/** Maximum number of steps per role in a single pass. A normal plan is far shorter. */
export const stepsPerPassMax = 20;
/** Maximum number of attempts per pass for a step that fails with a temporary error. The next pass tries again. */
export const attemptsMax = 5;
/** Initial delay before retrying a failed step. The delay doubles after each failure. */
export const attemptWaitMs = 100;
/** Fraction of a worker's memory reserved for the operating system and the agent. */
export const memoryReserveShare = 0.05;
/** Minimum memory that a worker reserves for the operating system and the agent, in MiB. */
export const memoryReserveMib = 512;
/** A node re-registers with SLURM if its memory differs from the registered value by more than this fraction. Differences caused by a kernel update are below this threshold. */
export const memoryToleranceShare = 1 / 16;
/** Default memory per CPU for a job, in MiB. The default is lowered if any worker has less memory per CPU. */
export const memoryPerCpuMibDefault = 1024;
/** The default memory per CPU is rounded down to a multiple of this many MiB. This avoids small changes, each of which would restart slurmctld. */
export const memoryPerCpuMibStep = 64;
/** Maximum memory per CPU that an operator can set, in MiB (1 TiB). */
export const memoryPerCpuMibMax = 1024 * 1024;
/** Maximum number of partitions in a cluster. Each partition adds a line to slurm.conf and a queue for users to choose from. */
export const partitionsMax = 64;
/** Maximum number of extra lines that an operator can add to slurm.conf. */
export const extraLinesMax = 64;
/** Maximum length of an extra slurm.conf line, in characters. */
export const extraLineLengthMax = 500;
/** Default number of months to keep accounting records. This is enough for a complete report on the previous year. */
export const accountingMonthsDefault = 24;
/** Maximum number of months to keep accounting records: ten years. The database must stay small enough to move with the controller role. */
export const accountingMonthsMax = 120;
/** Maximum number of cluster-wide users that ClusterOS creates. Larger sites use a directory such as LDAP. */
export const usersMax = 256;
/** Lowest UID and GID that ClusterOS assigns. Debian's user IDs start at 1000, and systemd's at 60001. */
export const firstSharedId = 20_000;
/** Maximum number of groups that ClusterOS creates, and maximum number of groups per user. The kernel allows 65536 groups per user, but NFS servers ignore all but the first 16. */
export const groupsMax = 64;
/** Maximum number of SSH keys per user. Users typically have one key per device, so this limit is rarely reached. */
export const sshKeysMax = 32;
/** Maximum length of an SSH key, in characters. A 16384-bit RSA key is 2800 characters long. */
export const sshKeyLengthMax = 4000;
/** Timeout for useradd and similar programs. They take a few milliseconds, but may wait up to 15 s for the lock on /etc/passwd. */
export const accountTimeoutMs = 20_000;
/** Delay between killing a deleted user's processes and running userdel. If any processes are still running, userdel fails and is retried on the next pass. */
export const processEndMs = 200;
/** Number of copies of replicated home folders. With three copies, users can still write while one machine is down. */
export const homeCopies = 3;
/** Timeout for a gluster command. Most commands take 0.3 s, and adding replicas takes 5 s. Commands that make changes take longer if a machine has just failed. */
export const glusterTimeoutMs = 60_000;
/** Timeout for connecting to another glusterd. On a tailnet, the first packet may take a second. */
export const glusterPortTimeoutMs = 2000;
/** Timeout for mounting the home folders. If the NFS server is down, the mount is retried on the next pass. */
export const mountTimeoutMs = 30_000;
/** Timeout for starting or stopping a systemd unit. This is longer than the mount timeout, because the home folders are mounted by a unit. */
export const unitTimeoutMs = 60_000;
/** Timeout for accessing the home folders. GlusterFS waits 10 s for a machine that has just failed. */
export const homeAnswerTimeoutMs = 15_000;
/** Largest valid user ID. The next uid_t value is reserved to mean "no user". */
export const userNumberMax = 2 ** 32 - 2;
/** Timeout for creating an empty MariaDB database (measured: 0.3 s). MariaDB writes 126 MB, so a slow disk needs more time. */
export const databaseMakeTimeoutMs = 60_000;
/** How long to wait for MariaDB to respond after it starts. This normally takes 0.3 s, but longer if MariaDB has to replay its log after a crash. */
export const databaseAnswerTimeoutMs = 30_000;
/** Timeout for dumping or loading all accounting records. The records may take up a gigabyte, and the disk may be slow. */
export const databaseCopyTimeoutMs = 600_000;
/** How long to wait for slurmdbd to respond after it starts (measured: about 0.2 s). If slurmdbd is still converting tables after an upgrade, the next pass checks again. */
export const accountingAnswerTimeoutMs = 5000;
/** Maximum size of the compressed accounting dump, in bytes. Standby nodes copy the dump together with the queue, and a larger dump would delay these copies on a slow link. */
export const accountsBytesMax = 32 * 1024 * 1024;
/** Minimum free disk space for an accounting dump, in bytes. The uncompressed dump is about ten times as large as the compressed one. A dump must not fill the disk, because slurmctld saves its queue there. */
export const accountsRoomBytesMin = 1024 * 1024 * 1024;
/** How long slurmdbd may take to stop during a planned move. */
export const accountsEndMs = 1000;
/** Timeout for the final accounting dump during a planned move. The next controller starts three seconds after it is chosen, so the dump must finish before then. */
export const accountsLastWriteMs = 1500;
/** Minimum interval between accounting dumps. If the controller's machine fails, changes since the last dump may be lost. */
export const accountsWriteMs = 15_000;
/** Minimum interval between accounting dumps, per MiB of records. A dump takes about 0.15 s per MiB, so dumps run at most 5% of the time. */
export const accountsWriteMsPerMib = 3000;
/** Maximum number of GPUs in a machine. The largest servers have 16. */
export const gpusPerMachineMax = 64;
/** Timeout for a new controller to fetch a newer copy of the queue from another standby node. The copy may be several megabytes in size, and the connection may use a slow relay. */
export const takeOverTimeoutMs = 20_000;
/** Maximum number of nodes that can be the SLURM controller. SLURM commands try them in order, and a job step only knows about the controllers that were configured when it started. */
export const controllersMax = 3;
/** How many months a slurmd release may lag behind the slurmctld release. SLURM accepts the previous two releases, or three since 24.11 (slurm.schedmd.com/upgrades.html, "Compatibility Window"). This limit matches that window for releases 20.11 to 26.05. */
export const olderSlurmdMonthsMax = 21;
/** Delay after slurmctld starts before nodes with running jobs re-register. SLURM detects that a job has ended only if the job is older than BatchStartTimeout plus MessageTimeout (10 s each). When slurmctld restarts, job age is measured from the restart. */
export const registrationDelayMs = 30_000;
/** How long job scheduling is paused after a crash or failover. Within three seconds of starting, slurmctld asks the nodes to register, and a job must not start in the same second that its node registers. */
export const schedulingPauseMs = 8000;
/** How long the controller waits for the workers to switch to a new munge key before it starts slurmctld again. The workers check every two seconds whether they can change their key (`reconcileSoonMs`), and restarting munged takes less than a second. */
export const workerKeyTimeoutMs = 10_000;
/** Interval at which the controller checks whether the workers have switched to the new munge key. */
export const workerKeyPollMs = 250;
/** Interval between diagnostic checks while the controller is rejecting a node's credentials. */
export const mungeCheckMs = 10_000;
/** Minimum free disk space for slurmctld, in bytes. slurmctld writes each new state file alongside the old one. If free space drops below this limit, another node takes over as controller. */
export const stateRoomBytesMin = 8 * 1024 * 1024;
/** Interval at which a machine compares its user accounts with the owners of queued jobs. Accounts rarely change, and each comparison makes slurmctld scan the entire queue. */
export const userCheckMs = 60_000;
/** Maximum number of job owners to check, starting with the lowest user ID. All names are looked up with a single command. */
export const queueUsersMax = 256;
/** Maximum number of users listed in a UID mismatch report. */
export const usersShownMax = 3;
/** How long to wait for the job steps on a removed node to end. SLURM gives them 10 s (KillWait) before it kills them. */
export const stepsEndTimeoutMs = 20_000;
/** Polling interval while waiting for the job steps on a removed node to end. */
export const stepsEndPollMs = 200;
/** Maximum number of jobs per node handled in one pass. The next pass handles the rest. */
export const nodeJobsMax = 256;
/** Maximum number of jobs to list in a report. */
export const jobsShownMax = 8;
/** Maximum number of nodes in SLURM. slurmctld must reserve space for dynamic nodes in advance (slurm.conf, MaxNodeCount). */
export const slurmNodesMax = 1024;
/** Maximum length of a report message, in characters. */
export const detailLengthMax = 300;
/** Timeout for nvidia-smi, which needs a second or two to wake GPUs that are not in persistence mode. If the driver hangs, agent startup is delayed by this long. */
export const gpuQueryTimeoutMs = 5000;
/** Timeout for `slurmd -V`, `k3s --version` and `uname`. These commands run in parallel with nvidia-smi, so they do not delay agent startup. */
export const versionQueryTimeoutMs = 2000;
/** Maximum number of capabilities that a machine reports: half of what a member record can hold (membership, capabilitiesMax). */
export const machineCapabilitiesMax = 32;
/** Maximum length of one capability, in characters. This keeps all capabilities together within a quarter of a member record. */
export const machineCapabilityLengthMax = 128;
/** Interval between checks for changes in a state folder. If the machine fails, changes that no other machine has copied are lost. */
export const statePollMs = 100;
/** Minimum pause after scanning a state folder, as a multiple of the scan time. With 10 000 jobs, a scan takes 0.1 s. */
export const stateRestShare = 5;
/** Maximum interval between full scans of a state folder. The more frequent change checks do not detect appends to files in nested subfolders. */
export const stateScanMs = 5000;
/** Maximum number of times to recheck a file that is missing from a state folder. SLURM briefly removes a file before it renames the new version into place. */
export const missingChecksMax = 8;
/** Delay between checks for a missing file. In total, the checks take far longer than SLURM needs to replace a file, but far less than the time between two saves. */
export const missingCheckMs = 4;
/** Resolution of file timestamps: one 10 ms timer tick plus a margin. A file read within this time of being modified is reread on the next scan, because a second write in the same tick would not update its timestamp. */
export const changeTimeGrainMs = 12;
/** Number of files to read or write in parallel in a state folder. Node.js has only four I/O threads, which are shared with the election log. */
export const stateFilesAtOnce = 3;
/** Maximum size of a state folder's file list, in bytes. This is ample for 200 000 files. */
export const fileListBytesMax = 64 * 1024 * 1024;
/** Maximum number of files in one state copy. This is ample for 50 000 jobs, which have two files each, and keeps the manifest below 50 MB. */
export const copyFilesMax = 200_000;
/** Maximum size of one file in a state copy, in bytes. A file is held in memory while it is sent. A queue with 100 000 jobs takes up less than half of this limit. */
export const copyFileBytesMax = 256 * 1024 * 1024;
/** Maximum total size of the files in a state copy, in bytes. A standby node may need up to three times this much disk space. */
export const copyBytesMax = 1024 * 1024 * 1024;
/** Maximum length of a path in a state copy, in bytes. SLURM's paths are far shorter. */
export const copyPathBytesMax = 255;
/** Files up to this size are hashed on the agent's main thread, which takes at most a few milliseconds. Larger files are hashed on another thread. */
export const pieceBytes = 1024 * 1024;
/** Number of list entries to process per batch, so that a long list does not block the agent's event loop. */
export const pieceEntries = 1000;
/** Number of bytes that the copy store buffers in memory before writing, so that one sync covers many files. */
export const storeBatchBytes = 4 * 1024 * 1024;
/** Minimum free disk space for reopening the copy store after a failed write, in bytes. When it reopens, LevelDB flushes its log (about 4 MiB) to a new table and runs a compaction. */
export const storeRoomBytesMin = 16 * 1024 * 1024;
/** Maximum number of files to sync individually. Above this limit, the entire file system is synced instead, which is faster but also waits for other programs' writes. */
export const syncEachMax = 256;
/** Number of replaced state folders to keep: the latest one, and an older one in case the latest replacement was a mistake. */
export const formerFoldersKept = 2;
/** Largest job ID in SLURM (MaxJobId in slurm.conf(5), 0x03ff0000). */
export const jobIdMax = 67_043_328;
/** Number of job IDs to skip after the largest known ID when slurmctld starts. The gap prevents ID reuse, because srun jobs and array tasks use IDs without creating a job folder. slurmctld may assign 2000 IDs a second, and saves its state every 5 s. */
export const jobIdGap = 10_000;
/** Maximum number of recorded job submissions. This is enough for 200 submissions a second during the 5 s between slurmctld's saves. Each record is a small file in the state folder. */
export const requestsMax = 1024;
/** Timeout for sbatch when it resubmits a lost job. sbatch may retry for several seconds. If the script contains "#SBATCH --wait", sbatch blocks until the job ends, and a held job never ends. */
export const offerTimeoutMs = 10_000;
/** Maximum length of a job name or user name in job listings, in characters. This is enough to identify the job. */
export const jobNameLengthMax = 64;
/** Earliest plausible time, in milliseconds since the Unix epoch (1 January 2026). ClusterOS did not exist before then, so a clock that shows an earlier time was never set. */
export const clockEarliestMs = 1_767_225_600_000;
/** Maximum number of jobs shown on the web page and in `clusterctl top`. A longer list would not fit in a message to another member. */
export const jobsListedMax = 300;
/** Maximum number of users, domains and tags that can be granted access. */
export const accessEntriesMax = 500;
