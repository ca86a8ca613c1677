// Limits of the model, with units and rationale.

/** Maximum number of cluster-wide users that ClusterOS creates. Larger sites use a directory service such as LDAP. */
export const usersMax = 256;
/** Lowest UID and GID that ClusterOS assigns. This is well clear of Debian's user IDs, which start at 1000, and of systemd's, which start at 60001. */
export const firstSharedId = 20_000;
/** Maximum number of groups that ClusterOS creates, and maximum number of groups per user. The kernel allows 65536 groups per user, but NFS servers ignore all but the first 16. */
export const groupsMax = 64;
/** Maximum number of SSH keys per user. Users typically have one key per device, so this limit is rarely reached. */
export const sshKeysMax = 32;
/** Maximum length of an SSH key, in characters. A 16384-bit RSA key is 2800 characters long. */
export const sshKeyLengthMax = 4000;
/** Largest valid user ID. The next uid_t value is reserved to mean "no user". */
export const userNumberMax = 2 ** 32 - 2;
/** Minimum number of finished operations retained in the log after pruning. If the log contains fewer than this, no join operation has been pruned yet. */
export const joinHistoryMin = 100;
/** Maximum length of a report message, in characters. */
export const detailLengthMax = 300;
/** Maximum number of users, domains and tags that can be granted access. */
export const accessEntriesMax = 500;
/** The IDs for containers and pods. They are above those that SSSD and FreeIPA give to people, and below systemd's (systemd.io/UIDS-GIDS). */
export const containerIds = { first: 0x7800_0000, count: 0x7ffe_0000 - 0x7800_0000 } as const;
/** No person may have these IDs. Debian gives those from 60000 to the accounts of packages, such as 64030 to slurm, and systemd to services. */
export const systemIds = [{ first: 60_000, count: 65_536 - 60_000 }, containerIds] as const;
export const isSystemId = (value: number): boolean =>
  systemIds.some(({ first, count }) => value >= first && value < first + count);
/** Default number of voters. A cluster with fewer than three nodes has a single voter. */
export const votersWanted = 3;
/** Maximum number of clients whose most recent request is kept in the cluster state. Clients retry a request for only a few seconds, so there is no need to keep older requests. */
export const sessionsMax = 256;
/** Maximum number of finished operations in the cluster state. The oldest are dropped first. */
export const endedOperationsMax = 200;
/** Maximum number of service records, such as recovered SLURM jobs, in the cluster state or in a single command. The oldest are dropped first. */
export const serviceRecordsMax = 500;
/** Maximum length of a drain reason, in characters. A reason of this length fits on one terminal line. */
export const drainReasonLengthMax = 120;
/** Maximum length of a node name, in characters. SLURM and Kubernetes use the name as a host name, so it must be a DNS label (RFC 1035, section 2.3.4). */
export const nodeNameLengthMax = 63;
/** Maximum number of unexpired tickets for new machines. */
export const ticketsMax = 256;
/** Maximum number of approved nodes that have not yet joined. The oldest approvals are dropped first. */
export const approvalsMax = 256;
/** Maximum ticket lifetime. Tickets expire so that a ticket left on an old USB stick cannot be used to add a machine to the cluster. */
export const ticketLifeMaxMs = 7 * 24 * 3600_000;
/** Maximum number of events in the cluster history. Every cluster state snapshot contains the full history. */
export const historyMax = 1000;
/** Maximum number of events in one `record-events` command. The leader proposes one such command per second, and drops the oldest events if there are too many. */
export const recordedEventsMax = 200;
/** Maximum depth of the JSON in a log entry. The deepest service settings need seven levels. */
export const nestingMax = 32;
/** Number of `clusterctl run` requests in the cluster state. A member needs a request only until it has started the command. */
export const runsMax = 16;
/** Maximum length of such a command, in characters. */
export const runScriptLengthMax = 8192;

/** Default time for which the controller's machine must be unreachable before the role moves, in seconds. A move can lose the last seconds of the queue, whereas waiting only delays commands. Patroni also waits 30 s, and SLURM itself 120 s. */
export const failoverSecondsDefault = 30;
/** Shortest failover delay that an operator can set, in seconds. systemd needs this long to restart an agent that has crashed. */
export const failoverSecondsMin = 5;
/** Longest failover delay that an operator can set, in seconds. */
export const failoverSecondsMax = 3600;
/** Default time for which a silent node keeps its running jobs, in minutes. This outlasts the restart of a router or an access point. */
export const keepJobsMinutesDefault = 15;
/** Longest time for which a silent node can keep its running jobs, in minutes. SLURM stores SlurmdTimeout in 16 bits. */
export const keepJobsMinutesMax = 1000;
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
/** Maximum number of months to keep accounting records (ten years). The database must stay small enough to move with the controller role. */
export const accountingMonthsMax = 120;
/** Maximum number of taint rules in the settings. */
export const taintsMax = 64;

/** Maximum number of networks that an operator can exempt from the firewall. */
export const trustedNetworksMax = 64;
/** Maximum total size of a member's JSON-encoded tags, in bytes. */
export const tagBytesMax = 4096;
/** Maximum length of a string in a claim, in characters. */
export const textLengthMax = 512;
/** Largest job ID in SLURM (MaxJobId in slurm.conf(5), 0x03ff0000). */
export const jobIdMax = 67_043_328;

/** Maximum number of entries in each list of a report, so that all reports fit into the member record. */
export const reportListMax = 16;

/** Size in bytes of JSON from which a report gets no further problems, so that all reports fit into the member record. */
export const problemBytesMax = 600;
/** More cores than any machine has. */
export const coresPerGpuMax = 4096;
/** Highest limit on a user's jobs, cores or GPUs. */
export const userLimitMax = 1_000_000;
