// Limits for the SLURM integration, with units and rationale.

/** The supervisor kills a paused slurmctld if no agent has looked after it for this long. systemd replaces a hung agent within 25 s. */
export const controllerAbandonedMs = 45_000;
/** How long slurmctld may run after SIGTERM before it is killed. It writes about ten files, which takes this long if each fsync needs 2 s. */
export const controllerStopTimeoutMs = 20_000;
/** How long to wait for a stopping slurmctld in total, including the time for which it is paused. Shorter than `controllerAbandonedMs`, so that a kill by the supervisor is not mistaken for a clean exit. */
export const pausedStopTimeoutMs = 40_000;
/** How long a SLURM command or daemon waits for a response, and how long the launch of a job may be under way, in seconds (MessageTimeout, BatchStartTimeout). After a gap of more than 25 s, TCP retransmits only at 51 s. */
export const messageTimeoutS = 60;
/** How long slurmctld tries to connect to a node, in seconds (TCPTimeout). If the launch of a job times out, SLURM requeues the job with a delay of two minutes. */
export const nodeConnectTimeoutS = 45;
/** How long a new controller waits for a live member that does not say which copy of the queue it has. That member may have the newest one. */
export const silentCopyTimeoutMs = 60_000;
/** For how long after a crash or failover the controller looks for jobs that run again. SLURM needs `registrationDelayMs` to requeue the jobs that ended meanwhile, and a machine that lost power needs minutes to return. */
export const repeatWatchMs = 15 * 60_000;
/** Number of started batch jobs that a node remembers for a new controller. */
export const startsKept = 2048;
/** Number of starts on the controller's machine that the state folder keeps. Only those since the last save of the queue matter. */
export const copiedStartsKept = 256;
/** How long a batch script on the controller's machine waits at most for a standby to hear of its start. After that, only the machine itself can tell. */
export const startCopyTimeoutMs = 5000;
/** Number of jobs whose start time the Prolog keeps until their scripts start. */
export const prologsKept = 1024;
/** Number of takeovers that the state folder remembers, so that a former controller can still hand in its jobs after later failovers. */
export const takeoversKept = 16;
/** Maximum size of the files of one job that a former controller hands in, in bytes. They must fit in one message. A larger job is listed as lost. */
export const handedInBytesMax = 2 * 1024 * 1024;
/** Timeout for connecting to a local SLURM daemon. */
export const slurmdAnswerTimeoutMs = 1000;
/** How long to wait for slurmctld to respond after it starts (measured: 0.05 to 3 s). If slurmctld is still loading a large queue, the next pass checks again. */
export const controllerAnswerTimeoutMs = 5000;
/** Timeout for a query to slurmctld. Without this timeout, SLURM's commands would keep retrying for much longer. */
export const slurmQueryTimeoutMs = 5000;
/** Timeout for validating a configuration with slurmd. slurmd reports conflicting settings within 30 ms, but might never exit if the configuration is valid. */
export const confCheckTimeoutMs = 2000;
/** How long to wait for a daemon to stop before killing it. */
export const stopDaemonTimeoutMs = 5000;
/** Number of trailing log lines to search for the reason a daemon exited. Earlier lines may relate to older problems. */
export const logTailLines = 5;
/** Polling interval while waiting for a daemon or unit to start or stop. */
export const stopPollMs = 50;
/** How long to wait for slurmctld to list a node after the node's slurmd has started. This normally takes 20 ms. If the node is still missing after this time, it must have been deleted from slurmctld. */
export const registrationTimeoutMs = 5000;
/** Polling interval while waiting for slurmd to register. */
export const registrationPollMs = 250;
/** Timeout for creating an empty MariaDB database (measured: 0.3 s). MariaDB writes 126 MB, so a slow disk needs more time. */
export const databaseMakeTimeoutMs = 60_000;
/** How long to wait for MariaDB to respond after it starts. This normally takes 0.3 s, but can take longer if MariaDB has to replay its log after a crash. */
export const databaseAnswerTimeoutMs = 30_000;
/** Timeout for dumping or loading all accounting records. This is enough for a gigabyte of records on a slow disk. */
export const databaseCopyTimeoutMs = 600_000;
/** How long to wait for slurmdbd to respond after it starts (measured: about 0.2 s). If slurmdbd is still converting tables after an upgrade, the next pass checks again. */
export const accountingAnswerTimeoutMs = 5000;
/** Maximum size of the compressed accounting dump, in bytes. Standby nodes copy the dump together with the queue, and a larger dump would delay copying the queue over a slow link. */
export const accountsBytesMax = 32 * 1024 * 1024;
/** Minimum free disk space for an accounting dump, in bytes. The uncompressed dump is about ten times as large as the compressed one. A dump must not fill the disk, because slurmctld saves its queue there. */
export const accountsRoomBytesMin = 1024 * 1024 * 1024;
/** How long to wait for slurmdbd to stop during a planned move of the controller role. */
export const accountsEndMs = 1000;
/** Timeout for the final accounting dump during a planned move of the controller role. The next controller starts three seconds after it is chosen, so the dump must finish before then. */
export const accountsLastWriteMs = 1500;
/** Minimum interval between accounting dumps. If the controller's machine fails, changes since the last dump may be lost. */
export const accountsWriteMs = 15_000;
/** Minimum interval between accounting dumps, per MiB of records. A dump takes about 0.15 s per MiB, so the controller spends at most 5% of its time writing dumps. */
export const accountsWriteMsPerMib = 3000;
/** Timeout for a new controller to fetch a newer copy of the queue from another standby node. This is enough to transfer several megabytes over a slow relay. */
export const takeOverTimeoutMs = 20_000;
/** Maximum number of controller candidates, including the current controller. SLURM commands try them in order, and a job step only knows about the controllers that were configured when it started. */
export const controllersMax = 3;
/** Maximum number of months by which the slurmd release can lag behind the slurmctld release. slurmctld accepts slurmd from the two previous releases. Since 24.11, it accepts the three previous releases (slurm.schedmd.com/upgrades.html, "Compatibility Window"). This limit matches that window for releases 20.11 to 26.05. */
export const olderSlurmdMonthsMax = 21;
/** Nodes with running jobs re-register this long after slurmctld starts. SLURM detects that a job has ended only if the job is older than BatchStartTimeout plus 10 s. When slurmctld restarts, job age is measured from the restart. */
export const registrationDelayMs = (messageTimeoutS + 15) * 1000;
/** How long job scheduling is paused at least after a crash or failover. Within three seconds of starting, slurmctld asks the nodes to register, and aborts the runs that it does not know. If such a job started again in the same second, it would fail with "Job credential revoked". */
export const schedulingPauseMs = 8000;
/** How long scheduling waits for a machine that is alive but does not say what it has started. One broken machine must not stop all jobs. */
export const schedulingPauseMaxMs = 120_000;
/** How long the controller waits for the workers to switch to a new munge key before restarting slurmctld. The workers check every two seconds whether they can change their key (`reconcileSoonMs`), and restarting munged takes less than a second. */
export const workerKeyTimeoutMs = 10_000;
/** Interval at which the controller checks whether the workers have switched to the new munge key. */
export const workerKeyPollMs = 250;
/** Interval between diagnostic checks while the controller is rejecting a node's credentials. */
export const mungeCheckMs = 10_000;
/** Minimum free disk space for slurmctld, in bytes. slurmctld needs this space because it writes each new state file alongside the old one. If free space drops below this limit, another node takes over as controller. */
export const stateRoomBytesMin = 8 * 1024 * 1024;
/** Interval at which a machine compares its user accounts with the owners of queued jobs. Accounts rarely change, and each comparison makes slurmctld scan the entire queue. */
export const userCheckMs = 60_000;
/** Maximum number of job owners to check, starting with the lowest user ID. All names are looked up with a single command. */
export const queueUsersMax = 256;
/** Maximum number of users listed in a UID mismatch report. */
export const usersShownMax = 3;
/** How long a job may save its work after SIGTERM, in seconds (KillWait). This is SLURM's default. Meanwhile, its node gets no new jobs. */
export const killWaitS = 30;
/** How long a background job may save its work before it gives way, in seconds (GraceTime). */
export const graceTimeS = 120;
/** How long to wait for the job steps on a removed node to end. */
export const stepsEndTimeoutMs = (killWaitS + 10) * 1000;
/** Polling interval while waiting for the job steps on a removed node to end. */
export const stepsEndPollMs = 200;
/** Maximum number of jobs per node to process in one reconcile pass. The next pass handles the rest. */
export const nodeJobsMax = 256;
/** Maximum number of array tasks that the agent can cancel in a stepped range such as 1-99:2. The task IDs are passed to scancel in a single argument, which Linux limits to 128 KiB. */
export const cancelledTasksMax = 5000;
/** Maximum number of jobs to list in a report. */
export const jobsShownMax = 8;
/** Maximum number of nodes in SLURM. slurmctld must reserve space for dynamic nodes in advance (slurm.conf, MaxNodeCount). */
export const slurmNodesMax = 1024;
/** Number of job IDs to skip after the largest known ID when slurmctld starts. Without the gap, IDs could be reused, because srun jobs and array tasks use IDs without creating a job folder. slurmctld can assign up to 2000 IDs per second, but saves its state only every 5 s. */
export const jobIdGap = 10_000;
/** Maximum number of job submission records to keep. slurmctld saves its state every 5 s, so this is enough for 200 submissions per second. Each record is a small file in the state folder. */
export const requestsMax = 1024;
/** The options of a larger submission are not recorded, so that all records fit into a copy of the state. */
export const requestBytesMax = 64 * 1024;
/** What the scripts, arguments and environments of one user's jobs may take: a quarter of the largest state that can be copied. */
export const userMibMax = 256;
/** Jobs in the queue, with each task of an array (MaxJobCount). A longer queue could not be copied to the standbys. */
export const queueJobsMax = 80_000;
/** Tasks in one array (MaxArraySize). */
export const arraySizeMax = 20_001;
/** Waiting and running jobs of one user (MaxSubmitJobsPerUser). The largest array fits, and three such users leave room for the others. */
export const userJobsMax = 25_000;
/** Timeout for sbatch when it resubmits a lost job. This leaves sbatch several seconds to retry. Without a timeout, a script that contains "#SBATCH --wait" would block sbatch forever, because the job is submitted on hold. */
export const offerTimeoutMs = 10_000;
/** Number of attempts to resubmit a job while slurmctld is responding. After that, the job is listed as lost. */
export const offerAttemptsMax = 5;
/** Maximum length of a log line that the agent examines, in characters. Users can make slurmctld log very long lines. */
export const logLineLengthMax = 500;
/** Maximum length of a job name or user name in job listings, in characters. This is enough to identify the job. */
export const jobNameLengthMax = 64;
/** Maximum number of jobs shown on the web page and in `clusterctl top`. A longer list would not fit in a message to another member. */
export const jobsListedMax = 300;
/** Priority of the user who has used the least. Even among hundreds of users, one rank then outweighs any waiting time. */
export const fairShareWeight = 1_000_000;
/** Number of ended jobs that a node remembers. Only those of the last seconds before a crash of slurmctld matter. */
export const epilogsKept = 512;

/** Interval at which the next holder of an exclusive role checks whether it may start. */
export const exclusiveRolePollMs = 50;

/** How long sacct waits beyond the failover's own delay. A new controller first loads the queue and the accounting data. */
export const accountingMoveS = 180;
