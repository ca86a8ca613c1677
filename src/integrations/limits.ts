// Limits of the integrations, with their units and reasons.

/** How long a node may keep an exclusive role after the last moment at which it was known to have all committed log entries. Long enough to survive a few lost heartbeats, and short enough that users hardly notice when the role moves. */
export const roleLeaseMs = 2500;
/** Length of the role lease in a cluster with one member. No other node can hold the role, so the lease can be long enough not to expire while a heavy job stalls the agent. */
export const roleLeaseAloneMs = 60_000;
/** Minimum interval between renewals of the role lease. It is much shorter than the lease, so that a delay on a busy machine does not end the lease. */
export const roleLeaseRenewMs = 700;
/** Minimum time between the end of the previous holder's role lease and the start of the next holder. It allows for clock drift, and for the time that it takes to kill a process. */
export const roleLeaseMarginMs = 500;
/** Interval at which the next holder of an exclusive role checks whether it may start. */
export const exclusiveRolePollMs = 50;
/** How long before the end of the role lease the supervisor asks slurmctld to save its queue and exit. Saving takes a few milliseconds per thousand jobs. If this time were longer, even a brief delay in the agent would stop slurmctld. */
export const controllerSaveMs = 700;
/** How long a new SLURM controller waits for the agent on the previous controller to return, if that machine is still on. systemd restarts an agent after 5 s, and the agent needs a few seconds to join. */
export const agentRestartTimeoutMs = 15_000;
/** Timeout for commands that read local state, such as munge. Slower commands have their own timeouts. */
export const commandTimeoutMs = 10_000;
/** Timeout for a connection to a local SLURM daemon, or to slurmd on the machine of a dead member. If that slurmd does not answer, the machine is considered to be off. */
export const slurmdAnswerTimeoutMs = 1000;
/** How long slurmctld may take to answer after its start (measured: 0.05 to 3 s). If it is still reading a large queue, the next pass checks again. */
export const controllerAnswerTimeoutMs = 5000;
/** Timeout for a query to slurmctld. SLURM's own commands would retry for much longer. */
export const slurmQueryTimeoutMs = 5000;
/** Timeout for slurmd's check of a configuration. slurmd reports contradictions within 30 ms. If there are none, it may run forever. */
export const confCheckTimeoutMs = 2000;
/** How long a daemon may take to stop before it is killed. */
export const stopDaemonTimeoutMs = 5000;
/** How long the pid file of a daemon may take to appear after the daemon has gone into the background. For slurmctld, this took 4 to 20 ms. */
export const daemonAppearTimeoutMs = 3000;
/** Number of lines at the end of a log to search for the reason why a daemon has stopped. Earlier lines may be about older problems. */
export const logTailLines = 5;
/** How long to keep reading the output of a program after it has exited. A daemon that it started may keep the pipe open forever. */
export const outputDrainMs = 100;
/** The log drops its oldest ended operations, but always keeps at least this many. So if the log contains fewer, no join has been dropped. */
export const joinHistoryMin = 100;
/** Interval between checks of a daemon or unit that is starting or stopping. */
export const stopPollMs = 50;
/** How long slurmctld may take to list a node after its slurmd has started. This normally takes 20 ms. A node that is still missing after this time has been deleted in slurmctld. */
export const registrationTimeoutMs = 5000;
/** Interval between checks for the registration of a slurmd. */
export const registrationPollMs = 250;
/** Maximum size of a command's output, in bytes. The rest is dropped, so that a program cannot fill the agent's memory. */
export const outputBytesMax = 1024 * 1024;
/** Maximum number of steps for one role in one pass. A normal plan is far shorter. */
export const stepsPerPassMax = 20;
/** Maximum number of times that one pass tries a step that keeps failing with a temporary error. The next pass tries again. */
export const attemptsMax = 5;
/** Delay after the first failed attempt at a step. It doubles after each further failure. */
export const attemptWaitMs = 100;
/** Share of its memory that a worker reserves for the operating system and the agent. */
export const memoryReserveShare = 0.05;
/** Minimum memory that a worker reserves for the operating system and the agent, in MiB. */
export const memoryReserveMib = 512;
/** A node registers with SLURM again if its memory differs from the registered value by more than this share. A kernel update causes smaller differences. */
export const memoryToleranceShare = 1 / 16;
/** Default memory per CPU for a job, in MiB, unless a worker has less per CPU. */
export const memoryPerCpuMibDefault = 1024;
/** The default memory per CPU is rounded down to a multiple of this many MiB. This avoids small changes, each of which would restart slurmctld. */
export const memoryPerCpuMibStep = 64;
/** Maximum memory per CPU that an operator can set, in MiB (1 TiB). */
export const memoryPerCpuMibMax = 1024 * 1024;
/** Maximum number of partitions in a cluster. Each partition adds a line to slurm.conf, and one more queue for users to choose from. */
export const partitionsMax = 64;
/** Maximum number of extra lines that an operator can add to slurm.conf. */
export const extraLinesMax = 64;
/** Maximum length of one extra line for slurm.conf, in characters. */
export const extraLineLengthMax = 500;
/** Default number of months to keep accounting records. This is enough for a complete report on the previous year. */
export const accountingMonthsDefault = 24;
/** Maximum number of months to keep accounting records: ten years. The database must stay small enough to move with the controller role. */
export const accountingMonthsMax = 120;
/** Maximum number of users that ClusterOS creates on all machines. Larger sites use a directory such as LDAP. */
export const usersMax = 256;
/** Lowest ID of the users and groups that ClusterOS creates. Debian creates users with IDs from 1000 up, and systemd uses IDs from 60001 up. */
export const firstSharedId = 20_000;
/** Maximum number of groups that ClusterOS creates, and maximum number of groups per user. The kernel allows 65536 groups per user, but NFS servers ignore all except the first 16. */
export const groupsMax = 64;
/** Maximum number of SSH keys per user. Users need one key per device, and few have this many devices. */
export const sshKeysMax = 32;
/** Maximum length of an SSH key, in characters. A 16384-bit RSA key has 2800 characters. */
export const sshKeyLengthMax = 4000;
/** Timeout for useradd and similar programs. They take a few milliseconds, but may wait up to 15 s for the lock on /etc/passwd. */
export const accountTimeoutMs = 20_000;
/** How long to wait for a deleted user's killed processes to exit before userdel runs. If some are still running, userdel fails, and the next pass tries again. */
export const processEndMs = 200;
/** Number of copies of replicated home folders. With three copies, users can still write while one machine is off. */
export const homeCopies = 3;
/** Timeout for a gluster command. Most take 0.3 s, but adding copies takes 5 s, and a change takes longer if a machine has just failed. */
export const glusterTimeoutMs = 60_000;
/** Timeout for a connection to another glusterd. On a tailnet, the first packet may take a second. */
export const glusterPortTimeoutMs = 2000;
/** Timeout for mounting the home folders. If the NFS server is off, the next pass tries again. */
export const mountTimeoutMs = 30_000;
/** Timeout for starting or stopping a systemd unit. It is longer than the timeout for mounting the home folders, because a unit mounts them. */
export const unitTimeoutMs = 60_000;
/** How long an access to the home folders may take. GlusterFS waits 10 s for a machine that has just failed. */
export const homeAnswerTimeoutMs = 15_000;
/** Largest valid user ID. The next larger value of uid_t means "no user". */
export const userNumberMax = 2 ** 32 - 2;
/** Timeout for creating an empty MariaDB database (measured: 0.3 s). This writes 126 MB, which takes longer on a slow disk. */
export const databaseMakeTimeoutMs = 60_000;
/** How long MariaDB may take to answer after its start. This normally takes 0.3 s, but longer if MariaDB has to replay its log after a crash. */
export const databaseAnswerTimeoutMs = 30_000;
/** Timeout for dumping or loading all accounting records. The records may take up a gigabyte, and the disk may be slow. */
export const databaseCopyTimeoutMs = 600_000;
/** How long slurmdbd may take to answer after its start (measured: about 0.2 s). If it is still converting tables after an update, the next pass checks again. */
export const accountingAnswerTimeoutMs = 5000;
/** Maximum size of the compressed accounting dump, in bytes. Standby nodes copy the dump together with the queue, and a larger dump would delay these copies on a slow link. */
export const accountsBytesMax = 32 * 1024 * 1024;
/** Minimum free disk space for a dump of the accounting records, in bytes. The uncompressed dump is about ten times as large as the compressed one. It must not fill the disk, because slurmctld saves its queue there. */
export const accountsRoomBytesMin = 1024 * 1024 * 1024;
/** How long slurmdbd may take to stop during a planned move. */
export const accountsEndMs = 1000;
/** Timeout for the last dump of the accounting records during a planned move. The next controller starts three seconds after it is chosen, so the dump must finish before then. */
export const accountsLastWriteMs = 1500;
/** Minimum interval between dumps of the accounting records. If the controller's machine fails, changes since the last dump may be lost. */
export const accountsWriteMs = 15_000;
/** Minimum interval between dumps, per MiB of accounting records. A dump takes about 0.15 s per MiB, so dumps run for at most a twentieth of the time. */
export const accountsWriteMsPerMib = 3000;
/** Maximum number of GPUs in a machine. The largest servers have 16. */
export const gpusPerMachineMax = 64;
/** Timeout for a new controller to fetch a newer copy of the queue from another standby node. The copy may be several megabytes in size, and the connection may use a slow relay. */
export const takeOverTimeoutMs = 20_000;
/** Maximum number of nodes that can be the SLURM controller. SLURM's commands try them one after another, and a job step knows only the controllers that were configured when it started. */
export const controllersMax = 3;
/** Maximum number of months by which the release of a slurmd can be older than that of slurmctld. SLURM accepts the last two releases, or three since 24.11 (slurm.schedmd.com/upgrades.html, "Compatibility Window"). From 20.11 to 26.05, this limit gives the same result. */
export const olderSlurmdMonthsMax = 21;
/** Time after the start of slurmctld until the nodes with running jobs register again. SLURM reports a job as ended only if the job is older than BatchStartTimeout and MessageTimeout together (10 s each). If slurmctld restarts, the age of each job counts from the restart. */
export const registrationDelayMs = 30_000;
/** Time after a crash or a failover in which slurmctld starts no jobs. slurmctld asks the nodes to register within three seconds of its start, and a job must not start in the second in which its node registers. */
export const schedulingPauseMs = 8000;
/** How long the controller waits for the workers to use a new munge key before it starts slurmctld again. The workers check every two seconds whether they can change their key (`reconcileSoonMs`), and a restart of munged takes less than a second. */
export const workerKeyTimeoutMs = 10_000;
/** Interval at which the controller checks whether the workers use the new munge key. */
export const workerKeyPollMs = 250;
/** Interval at which a node checks why the controller rejects its credentials. */
export const mungeCheckMs = 10_000;
/** Minimum free disk space for slurmctld, in bytes. slurmctld writes each new state file next to the old one. If less space is free, another node takes over as controller. */
export const stateRoomBytesMin = 8 * 1024 * 1024;
/** Interval at which a machine compares its users with the users of queued jobs. Users rarely change, and slurmctld has to read all its jobs for each comparison. */
export const userCheckMs = 60_000;
/** Maximum number of users with queued jobs to check, lowest user IDs first. A single command looks up all their names. */
export const queueUsersMax = 256;
/** Maximum number of users to name in a report about user IDs. */
export const usersShownMax = 3;
/** How long to wait for the job steps on a removed node to end. SLURM gives them 10 s (KillWait) before it kills them. */
export const stepsEndTimeoutMs = 20_000;
/** Interval between checks for job steps that are still running on a removed node. */
export const stepsEndPollMs = 200;
/** Maximum number of jobs on one node that a pass handles. The next pass handles the rest. */
export const nodeJobsMax = 256;
/** Maximum number of jobs to list in a report. */
export const jobsShownMax = 8;
/** Maximum number of nodes in SLURM. slurmctld has to reserve space for dynamic nodes in advance (slurm.conf, MaxNodeCount). */
export const slurmNodesMax = 1024;
/** Maximum length of the message in a report, in characters. */
export const detailLengthMax = 300;
/** Timeout for nvidia-smi, which needs a second or two to wake GPUs that are not in persistence mode. If the driver hangs, it delays the start of the agent by this much. */
export const gpuQueryTimeoutMs = 5000;
/** Timeout for `slurmd -V`, `k3s --version` and `uname`. These commands run in parallel with nvidia-smi, so they do not delay the start of the agent. */
export const versionQueryTimeoutMs = 2000;
/** Maximum number of capabilities that a machine reports: half of what a member record can hold (membership, capabilitiesMax). */
export const machineCapabilitiesMax = 32;
/** Maximum length of one capability, in characters. With this limit, all capabilities together take at most a quarter of a member record. */
export const machineCapabilityLengthMax = 128;
/** Interval between checks for changes in a state folder. If the machine fails, changes that no other machine has copied are lost. */
export const statePollMs = 100;
/** Minimum pause after a read of a state folder, as a multiple of the time that the read took. With 10 000 jobs, a read takes 0.1 s. */
export const stateRestShare = 5;
/** Maximum interval between reads of a state folder. The regular checks do not notice when a program appends to a file in a lower subfolder. */
export const stateScanMs = 5000;
/** Maximum number of repeated checks for a missing file. SLURM briefly removes a file before it renames the new version into place. */
export const missingChecksMax = 8;
/** Delay between checks for a missing file. All checks together take far longer than SLURM needs to replace a file, but far less than the time between two saves. */
export const missingCheckMs = 4;
/** Resolution of file timestamps: one timer tick of 10 ms, and a margin. A file that was read this soon after a change is read again next time, because another change in the same tick does not change the timestamp. */
export const changeTimeGrainMs = 12;
/** Number of files to read or write in parallel in a state folder. Node.js has only four I/O threads, and the election log needs them too. */
export const stateFilesAtOnce = 3;
/** Maximum size of the file list of a state folder, in bytes. It is ample for 200 000 files. */
export const fileListBytesMax = 64 * 1024 * 1024;
/** Maximum number of files in one state copy. This is ample for 50 000 jobs, which have two files each, and keeps the manifest below 50 MB. */
export const copyFilesMax = 200_000;
/** Maximum size of one file in a state copy, in bytes. A file is held in memory while it is sent. A queue with 100 000 jobs takes up less than half of this. */
export const copyFileBytesMax = 256 * 1024 * 1024;
/** Maximum total size of the files in a state copy, in bytes. A standby node may need up to three times as much disk space. */
export const copyBytesMax = 1024 * 1024 * 1024;
/** Maximum length of a path in a state copy, in bytes. SLURM's paths are far shorter. */
export const copyPathBytesMax = 255;
/** Contents up to this size are hashed in the agent's main thread, which takes at most a few milliseconds. Another thread hashes larger ones. */
export const pieceBytes = 1024 * 1024;
/** Lists are processed in pieces of this many entries, so that they do not block the agent's single thread for long. */
export const pieceEntries = 1000;
/** Size of the file contents that the copy store collects in memory before it writes them. One sync then covers many files. */
export const storeBatchBytes = 4 * 1024 * 1024;
/** Minimum free disk space for opening the copy store again after a failed write, in bytes. LevelDB then writes its log (about 4 MiB) to a new table, and merges tables. */
export const storeRoomBytesMin = 16 * 1024 * 1024;
/** Maximum number of files to sync one by one. For more files, the whole file system is synced once, which is faster but also waits for writes by other programs. */
export const syncEachMax = 256;
/** Number of replaced state folders to keep: the latest one, and an older one in case the latest replacement was a mistake. */
export const formerFoldersKept = 2;
/** Largest job ID in SLURM (MaxJobId of slurm.conf(5), 0x03ff0000). */
export const jobIdMax = 67_043_328;
/** Number of job IDs to skip after the largest known one when slurmctld starts. srun jobs and array tasks use IDs but leave no folder. slurmctld may assign 2000 IDs a second, and saves its state every 5 s. */
export const jobIdGap = 10_000;
/** Maximum number of recorded job submissions. This is enough for 200 submissions a second between two saves, which are 5 s apart. Each record is a small file in the state folder. */
export const requestsMax = 1024;
/** Timeout for sbatch when it resubmits a lost job. sbatch may retry for several seconds. If the script contains "#SBATCH --wait", sbatch waits for the job to end, which does not happen while the job is on hold. */
export const offerTimeoutMs = 10_000;
/** Maximum length of a job name or user name in a list of jobs, in characters. This is enough to recognise the job. */
export const jobNameLengthMax = 64;
/** Earliest plausible time, in milliseconds since 1970: 1 January 2026. ClusterOS did not exist before then, so a clock that shows an earlier time was never set. */
export const clockEarliestMs = 1_767_225_600_000;
/** Maximum number of jobs that the web page and `clusterctl top` list. More would not fit into a message to another member. */
export const jobsListedMax = 300;
/** Maximum number of people, domains and tags that can have access. */
export const accessEntriesMax = 500;
