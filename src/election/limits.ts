// Limits and timeouts of the election and the cluster state, each with its reason.

/** Interval between the leader's heartbeats. The shortest election timeout covers three heartbeats, so two can be late without causing an election. A shorter interval would noticeably increase the CPU time of an idle voter. */
export const heartbeatMs = 300;
/** Shortest election timeout: about ten round trips over a relayed tailnet path. */
export const electionTimeoutMinMs = 1000;
/** Longest election timeout. The timeouts are random, and their range is ten times as long as a round of pre-votes, so two followers rarely campaign at once (Raft, section 5.2). */
export const electionTimeoutMaxMs = 1700;
/** If two leaders fall silent within this time of each other, the machines may be overloaded, and the second loss counts towards the election backoff (see `backoffStepsMax`). */
export const silentInARowMs = 60_000;
/** Maximum number of steps of the election backoff. Starting with the third lost leader in a row, each loss doubles the election timeouts, up to four times the normal value. With this limit, a failed leader is still replaced within seconds. */
export const backoffStepsMax = 3;
/** The election backoff decreases by one step after each period of this length without a lost leader. */
export const backoffResetMs = 300_000;
/** A candidate that has neither won nor lost an election starts another one after a random delay of one to two times this value. */
export const campaignTimeoutMs = 700;
/** Time that a voter waits before it asks for pre-votes after its stream to the leader was reset. This gives the other voters time to notice that the leader is gone. */
export const lostLeaderMs = 50;
/** Additional delay for each other voter with a lower ID, so that the voters do not all campaign at once. It covers several round trips, even through a relay. */
export const lostLeaderTurnMs = 100;
/** If a leadership transfer takes longer than this, the leader cancels it and continues to lead (Raft dissertation, section 3.10). */
export const transferTimeoutMs = 1000;
/** Number of log entries that a node applies before it saves a new snapshot of the cluster state. */
export const snapshotEntries = 1000;
/** Number of entries that remain in the log after a snapshot covers them, so that a node that was off for a day can catch up without a snapshot. */
export const trailingEntries = 5000;
/** Maximum size of a snapshot chunk, in bytes. Chunks are far smaller than gRPC's limit of 4 MiB, so that they do not delay heartbeats. */
export const snapshotChunkBytes = 64 * 1024;
/** Maximum size of a snapshot that a node accepts from another node, in bytes. Real snapshots are much smaller. */
export const snapshotBytesMax = 64 * 1024 * 1024;
/** A node requests a snapshot chunk again if it has not arrived within this time. */
export const snapshotRetryMs = 1000;
/** Maximum number of requests for one snapshot chunk. After that, the node keeps the chunks that it has received, and waits until a node offers the snapshot again. */
export const snapshotTriesMax = 5;
/** Maximum number of log entries in one message. */
export const entriesPerAppendMax = 128;
/** Maximum total size of the log entries in one message, in bytes. A larger entry is sent alone. */
export const appendBytesMax = 64 * 1024;
/** Maximum size of a command, in bytes. A command that exceeds gRPC's message limit of 4 MiB could never be replicated, and would block the log permanently. */
export const payloadBytesMax = 1024 * 1024;
/** Maximum number of unacknowledged messages with log entries per follower. This is enough to use the whole bandwidth of a relayed path, but does not fill the buffer of the stream. */
export const appendsInFlightMax = 16;
/** Maximum total size of the unacknowledged messages per follower, in bytes. Even on a relayed path with 100 kB/s, they delay a heartbeat by less than an election timeout. */
export const bytesInFlightMax = 64 * 1024;
/** Number of additional election timeouts that a voter with a disk problem waits before it campaigns, so that a healthy voter can win first. */
export const unfitElectionTimeouts = 2;
/** Number of recent heartbeat rounds whose times a node remembers. They cover about ten seconds, which is many round trips even over a relayed path. */
export const leaseRoundsMax = 32;
/** Maximum number of proposals that are waiting to be committed. The leader refuses further proposals with the reason `busy`. */
export const proposalsMax = 1024;
/** Maximum number of reads that are waiting until the leader has confirmed its leadership. The leader refuses further reads with the reason `busy`. */
export const readsMax = 256;
/** A new node founds a cluster only if the set of new nodes that it sees has not changed for this long. */
export const discoveryWindowMs = 3000;
/** A new node that knows the addresses of peers but cannot reach any waits this long before it founds a cluster. The peers may still be booting. */
export const aloneMaxMs = 10_000;
/** Default number of voters. A cluster with fewer nodes has one voter, never two. */
export const votersWanted = 3;
/** A standby replaces a voter that has been silent or degraded for this long. A reboot usually takes less time, so a rebooting voter is not replaced. */
export const replaceVoterAfterMs = 60_000;
/** A healthy voter is replaced by a more suitable node, such as one at another site, only if both have been healthy for this long. */
export const spreadVotersAfterMs = 300_000;
/** A node that has been healthy for less than this time may be unstable, so the leader prefers other nodes as voters. */
export const steadyAfterMs = 30_000;
/** Maximum number of standbys, which are learners that can replace a voter. All other nodes get committed entries from their neighbours. */
export const standbysMax = 2;
/** A node waits this long before it announces a new commit index to its neighbours, so that one message can cover several changes. */
export const noticeWindowMs = 20;
/** Interval at which a node announces its commit index again, to one neighbour at a time, because earlier messages may have been lost. */
export const noticeRepeatMs = 5000;
/** If a neighbour does not answer a request for committed entries within this time, the node asks another neighbour. */
export const fetchTimeoutMs = 1000;
/** If an operator has recovered the cluster from another node, a node of the old cluster joins the recovered one after this long without a leader. This is enough time for several elections. */
export const leaderlessBeforeYieldMs = 10_000;
/** Maximum number of reported conflicts that a node remembers, so that it reports each only once. This is enough for one conflict with each member of the largest cluster. */
export const conflictsRememberedMax = 5000;
/** Maximum number of entries that a learner may lack and still count as up to date. */
export const caughtUpLagMax = 16;
/** Maximum number of clients whose last request is kept in the cluster state. Clients retry a request for only a few seconds, so older requests are not needed. */
export const sessionsMax = 256;
/** Number of log indexes to skip when an operator recovers a cluster from one node. Otherwise, an old role assignment that the node's log lacks could have a higher fencing token than a new assignment. */
export const recoveryIndexGap = 1_000_000;
/** Maximum number of finished operations in the cluster state. The oldest are dropped first. */
export const endedOperationsMax = 200;
/** Maximum number of recovered jobs in the cluster state, and in one command. The oldest are dropped first. Only a very busy queue loses more jobs in one failure. */
export const recoveredJobsMax = 500;
/** Maximum length of the reason for a drain, in characters. It fits on one line of a terminal. */
export const drainReasonLengthMax = 120;
/** Maximum length of a node name, in characters. SLURM and Kubernetes use the name as a host name, so it must be a DNS label (RFC 1035, section 2.3.4). */
export const nodeNameLengthMax = 63;
/** If a new node has the same name and hardware as a member that seems to be alive, the leader waits this long before it admits the node under another name. If the new node is the same machine after a reinstallation, the old member will have been declared dead by then. */
export const formerSelfWaitMs = 15_000;
/** Maximum amount by which the term in a message may exceed this node's term. Each election raises the term by only one, so an honest node is never further ahead. */
export const termJumpMax = 2 ** 20;
/** Maximum number of new nodes that the leader admits immediately. This is enough for a rack that is switched on at once. */
export const admissionBurst = 100;
/** Each time this period passes, the leader may admit one more node immediately, up to `admissionBurst` nodes. */
export const admissionRefillMs = 60_000;
/** After a burst of admissions, the leader admits a new node only if the node has kept a stream to the leader open for this long. Otherwise, a machine with the cluster key could fill the log with fake nodes. */
export const admissionProofMs = 10_000;
/** Minimum interval between two admissions of nodes that meet the condition of `admissionProofMs`. */
export const provenAdmissionMs = 500;
/** After this long without a leader, a node also accepts messages from nodes that are missing from its cluster state, because that state is probably outdated. */
export const strangerTrustMs = 30_000;
/** Maximum number of valid tickets for new machines. Expired tickets do not count. */
export const ticketsMax = 256;
/** Maximum number of approved nodes that have not joined yet. The oldest approvals are dropped first. */
export const approvalsMax = 256;
/** Maximum lifetime of a ticket. It prevents someone who finds an old USB stick from adding a machine to the cluster. */
export const ticketLifeMaxMs = 7 * 24 * 3600_000;
/** Maximum number of events in the history of the cluster. Every snapshot of the cluster state contains all of them. */
export const historyMax = 1000;
/** Maximum number of events in one command. The leader sends one command a second. If there are more events, it drops the oldest ones. */
export const recordedEventsMax = 200;
