// Limits and timeouts of the election and the cluster state, each with its reason.

/** Leader heartbeat interval. The shortest election timeout covers three heartbeats, so two can be late without causing an election. A shorter interval would noticeably increase an idle voter's CPU usage. */
export const heartbeatMs = 300;
/** Shortest election timeout: about ten round trips over a relayed tailnet path. */
export const electionTimeoutMinMs = 1000;
/** Longest election timeout. Timeouts are randomised over a range ten times as long as a pre-vote round, so two followers rarely campaign at once (Raft, section 5.2). */
export const electionTimeoutMaxMs = 1700;
/** If two leaders stop responding within this time of each other, the machines may be overloaded, so the second loss counts towards the election backoff (see `backoffStepsMax`). */
export const silentInARowMs = 60_000;
/** Maximum number of election backoff steps. From the third consecutive leader loss, each loss doubles the election timeouts, up to four times their normal value. A failed leader is therefore still replaced within seconds. */
export const backoffStepsMax = 3;
/** The election backoff decreases by one step each time this period passes without a leader loss. */
export const backoffResetMs = 300_000;
/** If an election is undecided, the candidate starts another after a random delay of one to two times this value. */
export const campaignTimeoutMs = 700;
/** How long a voter waits before requesting pre-votes after its stream to the leader is reset. This gives the other voters time to notice the failure. */
export const lostLeaderMs = 50;
/** Extra delay for each other voter with a lower ID, so that voters do not all campaign at once. It covers several round trips, even through a relay. */
export const lostLeaderTurnMs = 100;
/** Leadership transfer timeout. When it expires, the leader cancels the transfer and remains leader (Raft dissertation, section 3.10). */
export const transferTimeoutMs = 1000;
/** Number of log entries applied between cluster state snapshots. */
export const snapshotEntries = 1000;
/** Number of log entries retained after a snapshot, so that a node that was offline for a day can catch up from the log alone. */
export const trailingEntries = 5000;
/** Maximum snapshot chunk size, in bytes. Chunks are kept far below gRPC's 4 MiB limit so that they do not delay heartbeats. */
export const snapshotChunkBytes = 64 * 1024;
/** Maximum size of a snapshot received from another node, in bytes. Real snapshots are much smaller. */
export const snapshotBytesMax = 64 * 1024 * 1024;
/** How long a node waits for a snapshot chunk before requesting it again. */
export const snapshotRetryMs = 1000;
/** Maximum number of requests for one snapshot chunk. After that, the node keeps the chunks it has received and waits for the snapshot to be offered again. */
export const snapshotTriesMax = 5;
/** Maximum number of log entries in one message. */
export const entriesPerAppendMax = 128;
/** Maximum total size of the log entries in one message, in bytes. A larger entry is sent alone. */
export const appendBytesMax = 64 * 1024;
/** Maximum command size, in bytes. A command larger than gRPC's 4 MiB message limit could never be replicated and would block the log permanently. */
export const payloadBytesMax = 1024 * 1024;
/** Maximum number of unacknowledged append messages per follower. This is enough to saturate a relayed path without filling the stream buffer. */
export const appendsInFlightMax = 16;
/** Maximum total size of unacknowledged messages per follower, in bytes. Even on a 100 kB/s relayed path, they delay a heartbeat by less than an election timeout. */
export const bytesInFlightMax = 64 * 1024;
/** Number of extra election timeouts a voter with a disk problem waits before campaigning, so that a healthy voter can win first. */
export const unfitElectionTimeouts = 2;
/** Number of recent heartbeat rounds for which a node keeps timestamps. They cover about ten seconds, which is many round trips even over a relayed path. */
export const leaseRoundsMax = 32;
/** Maximum number of proposals waiting to be committed. The leader rejects further proposals as `busy`. */
export const proposalsMax = 1024;
/** Maximum number of reads waiting for the leader to confirm its leadership. The leader rejects further reads as `busy`. */
export const readsMax = 256;
/** How long the set of visible new nodes must remain unchanged before one of them creates a cluster. */
export const discoveryWindowMs = 3000;
/** How long a new node waits before creating a cluster if it has peer addresses but cannot reach any of them. The peers may still be booting. */
export const aloneMaxMs = 10_000;
/** Default number of voters. A cluster with fewer nodes has one voter, never two. */
export const votersWanted = 3;
/** How long a voter must be unresponsive or degraded before a standby replaces it. A reboot usually takes less time, so a rebooting voter is not replaced. */
export const replaceVoterAfterMs = 60_000;
/** A healthy voter is replaced by a more suitable node, such as one at another site, only if both have been healthy for this long. */
export const spreadVotersAfterMs = 300_000;
/** A node that has been healthy for less than this time may be unstable, so the leader prefers other nodes as voters. */
export const steadyAfterMs = 30_000;
/** Maximum number of standbys (learners that can replace a voter). All other nodes fetch committed entries from their neighbours. */
export const standbysMax = 2;
/** Delay before a node announces a new commit index to its neighbours, so that one message can cover several changes. */
export const noticeWindowMs = 20;
/** Interval at which a node re-announces its commit index, to one neighbour at a time, in case earlier messages were lost. */
export const noticeRepeatMs = 5000;
/** Timeout for fetching committed entries from a neighbour. When it expires, the node tries another neighbour. */
export const fetchTimeoutMs = 1000;
/** After an operator recovers the cluster from one node, the other nodes join the recovered cluster once they have had no leader for this long. This is enough time for several elections. */
export const leaderlessBeforeYieldMs = 10_000;
/** Maximum number of conflicts a node remembers to avoid reporting them twice. This allows one conflict per member in the largest cluster. */
export const conflictsRememberedMax = 5000;
/** Maximum number of entries a learner can lag behind and still count as up to date. */
export const caughtUpLagMax = 16;
/** Maximum number of clients whose last request is kept in the cluster state. Clients retry a request for only a few seconds, so older requests are not needed. */
export const sessionsMax = 256;
/** Number of log indexes to skip when an operator recovers a cluster from one node. Otherwise, an old role assignment missing from that node's log could have a higher fencing token than a new one. */
export const recoveryIndexGap = 1_000_000;
/** Maximum number of finished operations in the cluster state. The oldest are dropped first. */
export const endedOperationsMax = 200;
/** Maximum number of service records, such as recovered SLURM jobs, in the cluster state and in one command. The oldest are dropped first. */
export const serviceRecordsMax = 500;
/** Maximum length of a drain reason, in characters. This fits on one terminal line. */
export const drainReasonLengthMax = 120;
/** Maximum length of a node name, in characters. SLURM and Kubernetes use the name as a host name, so it must be a DNS label (RFC 1035, section 2.3.4). */
export const nodeNameLengthMax = 63;
/** How long the leader waits before admitting a new node under a different name when its name and hardware match a member that appears to be alive. If the machine was reinstalled, the old member will have been declared dead by then. */
export const formerSelfWaitMs = 15_000;
/** Maximum amount by which a message's term may exceed this node's term. Each election raises the term by only one, so a legitimate node is never further ahead. */
export const termJumpMax = 2 ** 20;
/** Maximum number of new nodes the leader admits in a burst. This is enough to power on a whole rack at once. */
export const admissionBurst = 100;
/** Interval at which the admission allowance grows by one node, up to `admissionBurst`. */
export const admissionRefillMs = 60_000;
/** Once the admission burst is used up, a new node must keep a stream to the leader open for this long to be admitted. Otherwise, a machine with the cluster key could fill the log with fake nodes. */
export const admissionProofMs = 10_000;
/** Minimum interval between admissions of nodes that have waited for `admissionProofMs`. */
export const provenAdmissionMs = 500;
/** After this long without a leader, a node also accepts messages from nodes that are missing from its cluster state, because that state is probably outdated. */
export const strangerTrustMs = 30_000;
/** Maximum number of valid tickets for new machines. Expired tickets do not count. */
export const ticketsMax = 256;
/** Maximum number of approved nodes that have not joined yet. The oldest approvals are dropped first. */
export const approvalsMax = 256;
/** Maximum ticket lifetime. This prevents someone who finds an old USB stick from adding a machine to the cluster. */
export const ticketLifeMaxMs = 7 * 24 * 3600_000;
/** Maximum number of events in the cluster history. Every cluster state snapshot contains the full history. */
export const historyMax = 1000;
/** Maximum number of events in one command. The leader sends one command per second and drops the oldest events if there are too many. */
export const recordedEventsMax = 200;
