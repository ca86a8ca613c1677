// Limits and timeouts for leader election and the cluster state, with the rationale for each.
import { longWaitMs } from '../model/time-scale.ts';

/** Leader heartbeat interval. The minimum election timeout spans three heartbeats, so two can be missed without triggering an election. A shorter interval would noticeably increase an idle voter's CPU usage. */
export const heartbeatMs = 300;
/** Minimum election timeout, equal to about ten round trips over a relayed tailnet path. */
export const electionTimeoutMinMs = 1000;
/** Maximum election timeout. The range between the minimum and the maximum spans about ten pre-vote rounds, so two followers rarely campaign at the same time (Raft, section 5.2). */
export const electionTimeoutMaxMs = 1700;
/** Two leader losses count as consecutive if they occur within this interval. Consecutive losses suggest that the machines are overloaded, so they increase the election backoff (see `backoffStepsMax`). */
export const silentInARowMs = 60_000;
/** Maximum number of election backoff steps. Starting with the third consecutive leader loss, each loss doubles the election timeouts. The timeouts are capped at four times their normal value, so that a failed leader is still replaced within seconds. */
export const backoffStepsMax = 3;
/** The election backoff decreases by one step each time this interval passes without a leader loss. */
export const backoffResetMs = 300_000;
/** Base delay before a candidate retries an inconclusive election. The actual delay is chosen at random between this value and twice this value. */
export const campaignTimeoutMs = 700;
/** Maximum number of times that the campaign timeout doubles after inconclusive elections. The other voters may need seconds to save their votes. */
export const campaignDoublingsMax = 3;
/** A log write that takes at least this long extends the election timeouts. Faster writes fit into the normal timeouts. */
export const slowSaveMinMs = 100;
/** Longest log write that the election timeouts allow for. A leader whose disk is even slower should be replaced. */
export const slowSaveMaxMs = 5000;
/** How long a slow log write extends the election timeouts. */
export const slowSaveMemoryMs = 60_000;
/** How long a voter waits before requesting pre-votes after its stream to the leader is reset. This gives the other voters time to notice the failure. */
export const lostLeaderMs = 50;
/** Staggers campaigns after the leader is lost: each voter waits this much longer than the previous one, in order of node ID. The delay is long enough for several round trips, even through a relay. */
export const lostLeaderTurnMs = 100;
/** Leadership transfer timeout. When it expires, the leader cancels the transfer and remains leader (Raft dissertation, section 3.10). */
export const transferTimeoutMs = 1000;
/** Number of log entries that a node applies before it takes another snapshot of the cluster state. */
export const snapshotEntries = 1000;
/** Number of log entries retained after a snapshot, so that a node that was offline for a day can catch up from the log alone. */
export const trailingEntries = 5000;
/** Maximum snapshot chunk size, in bytes. Chunks are kept far below gRPC's 4 MiB limit so that they do not delay heartbeats. */
export const snapshotChunkBytes = 64 * 1024;
/** Maximum size of a snapshot received from another node, in bytes. In practice, snapshots are much smaller. */
export const snapshotBytesMax = 64 * 1024 * 1024;
/** How long a node waits for a snapshot chunk before requesting it again. */
export const snapshotRetryMs = 1000;
/** Maximum number of attempts to fetch a snapshot chunk. If they all fail, the node keeps the chunks received so far and waits for the snapshot to be offered again. */
export const snapshotTriesMax = 5;
/** Maximum number of log entries in one message. */
export const entriesPerAppendMax = 128;
/** Maximum total size of the log entries in one message, in bytes. An entry that exceeds this limit is sent in its own message. */
export const appendBytesMax = 64 * 1024;
/** Maximum command size, in bytes. A command larger than gRPC's 4 MiB message limit could never be replicated and would block the log permanently. */
export const payloadBytesMax = 1024 * 1024;
/** Maximum number of unacknowledged append messages per follower. This is enough to saturate a relayed path without filling the stream buffer. */
export const appendsInFlightMax = 16;
/** Maximum total size of unacknowledged messages per follower, in bytes. Even on a 100 kB/s relayed path, this much data delays a heartbeat by less than an election timeout. */
export const bytesInFlightMax = 64 * 1024;
/** Number of extra election timeouts a voter with a disk problem waits before campaigning, so that a healthy voter can win first. */
export const unfitElectionTimeouts = 2;
/** Number of recent heartbeat rounds for which a node keeps timestamps. This covers about ten seconds, far longer than a round trip even over a relayed path. */
export const leaseRoundsMax = 32;
/** Maximum number of proposals waiting to be committed. The leader rejects further proposals as `busy`. */
export const proposalsMax = 1024;
/** Maximum number of reads waiting for the leader to confirm its leadership. The leader rejects further reads as `busy`. */
export const readsMax = 256;
/** How long the set of discovered nodes without a cluster must remain unchanged before one of those nodes creates a cluster. */
export const discoveryWindowMs = 3000;
/** How long a new node waits before creating a cluster if it has peer addresses but cannot reach any of them. The peers may still be booting. */
export const aloneMaxMs = 10_000;
/** How long a voter must be unresponsive or degraded before a learner replaces it. A server can need five minutes to reboot, and a rebooting voter should not be replaced. */
export const replaceVoterAfterMs = longWaitMs(360_000);
/** Delay before a healthy voter is replaced by a more suitable node, such as one at another site. Both nodes must stay healthy during the delay. */
export const spreadVotersAfterMs = longWaitMs(300_000);
/** How long a node must have been healthy to be considered stable. The leader prefers stable nodes as voters. */
export const steadyAfterMs = 30_000;
/** Maximum number of learners, which receive the log so that they can replace a voter. All other nodes fetch committed entries from their neighbours. */
export const learnersMax = 2;
/** Delay before a node announces a new commit index to its neighbours, so that one message can cover several changes. */
export const noticeWindowMs = 20;
/** How long a node waits, for each notice that it has sent, before it announces another commit index. A busy log would otherwise cost each member ten messages for each entry. */
export const noticeSpacingMs = 50;
/** Interval at which a node re-announces its commit index in case earlier messages were lost. Each announcement goes to a single neighbour. */
export const noticeRepeatMs = 5000;
/** Timeout for fetching committed entries from a neighbour. When it expires, the node tries another neighbour. */
export const fetchTimeoutMs = 1000;
/** How long a node must be without a leader before it joins a recovered cluster (one that an operator rebuilt from another node's log). This is enough time for several elections. */
export const leaderlessBeforeYieldMs = 10_000;
/** Maximum number of conflicts that a node tracks to avoid duplicate reports. The limit allows for one conflict per member in the largest supported cluster. */
export const conflictsRememberedMax = 5000;
/** Maximum number of entries by which a learner can lag behind the leader and still be considered up to date. */
export const caughtUpLagMax = 16;
/** Number of log indexes to skip when an operator recovers a cluster from one node. That node's log may be missing recent role assignments. The gap ensures that new assignments get higher fencing tokens than the missing ones. */
export const recoveryIndexGap = 1_000_000;
/** How long the leader delays admitting a new node whose name and hardware match those of a live member. If the machine was reinstalled, the old member is declared dead within this time. If the old member stays alive, the new node is admitted under a different name. */
export const formerSelfWaitMs = 15_000;
/** Maximum amount by which a message's term may exceed this node's term. Each election raises the term by only one, so a legitimate node never gets this far ahead. */
export const termJumpMax = 2 ** 20;
/** Maximum number of new nodes the leader admits in a burst. This allows a whole rack of machines to join at once. */
export const admissionBurst = 100;
/** Refill interval for the admission rate limit. The allowance grows by one node per interval, up to `admissionBurst`. */
export const admissionRefillMs = 60_000;
/** Once the burst allowance (`admissionBurst`) is used up, a new node must stay connected to the leader for this long to be admitted. This prevents a machine with the cluster key from flooding the log with fake nodes. */
export const admissionProofMs = 10_000;
/** Minimum interval between admissions of nodes that have stayed connected for `admissionProofMs`. */
export const provenAdmissionMs = 500;
/** If a node has had no leader for this long, it assumes that its cluster state is outdated and starts accepting messages from unknown nodes. */
export const strangerTrustMs = 30_000;
/** A leader with a full disk tries again to transfer its leadership after this delay. Each attempt blocks proposals, so the delay grows. */
export const handOverRetryMinMs = 10_000;
/** Longest delay between these attempts. */
export const handOverRetryMaxMs = 5 * 60_000;
