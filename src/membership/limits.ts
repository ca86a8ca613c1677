// Limits and timeouts for the membership protocol. `make limits` copies these comments to docs/limits.md.

// --- links and streams ---

/** Number of hash rings for each cluster size (Rapid, section 4.1). More rings give each member more observers, but also more streams. */
export const ringsByMembers: readonly { readonly membersMax: number; readonly rings: number }[] = [
  { membersMax: 64, rings: 5 },
  { membersMax: 300, rings: 7 },
  { membersMax: Number.POSITIVE_INFINITY, rings: 9 },
];
/** Maximum cluster size for a full mesh, in which every member keeps a stream to every other member. */
export const fullMeshMembersMax = 7;
/** Maximum number of open streams per node: 18 to ring neighbours, up to 6 for Raft, and 8 short-lived ones. */
export const streamsMax = 32;
/** Idle timeout for temporary streams, such as those left over from joins, indirect probes and neighbour changes. */
export const streamIdleMs = 30_000;
/** Idle timeout for streams to members that have been declared dead. Such a member may still be alive, because a lossy path can stall for a minute. */
export const deadStreamMs = 120_000;
/** Interval between checks for idle streams. */
export const streamSweepMs = 5000;

// --- probing ---

/** Minimum interval between probes of the same neighbour. */
export const probeIntervalMinMs = 1000;
/** Average interval between a node's probes, across all its links. This interval limits an idle agent's CPU usage: receiving one message per second costs about 0.065% of a core. */
export const probeSpacingMs = 200;
/** Jitter as a fraction of the probe interval, so that nodes do not all probe at the same time. */
export const probeJitter = 0.2;
/** Number of probe intervals a node waits for a neighbour's ping before sending its own. Normally, only one end of a link sends pings. */
export const probeYield = 1.3;
/** Delay before the first probe of a new neighbour. By then, the stream to the neighbour is normally open. */
export const firstProbeDelayMs = 1500;
/** Minimum ping timeout, which prevents a garbage collection pause from being mistaken for a failure. The timeout is normally the smoothed round-trip time plus four times its variation (RFC 6298). */
export const probeTimeoutMinMs = 200;
/** Maximum ping timeout. This ensures that a probe finishes within its interval. */
export const probeTimeoutMaxMs = 1000;
/** Maximum ping timeout on a node with a poor local health score (Lifeguard, section IV-A). */
export const slowTimeoutMaxMs = 3000;
/** Initial ping timeout, used until the round-trip time has been measured. A round trip through a DERP relay can take 300 ms. */
export const probeTimeoutFirstMs = 500;
/** Maximum number of members asked to perform an indirect probe (SWIM's k). */
export const helpersMax = 3;
/** Timeout for an indirect probe, including the time needed to open a stream to the target. */
export const helperTimeoutMs = 600;
/** Maximum number of concurrent indirect probes a node runs on behalf of other members. */
export const relaysMax = 64;
/** TCP probe timeout, after which the machine is considered unreachable. A slightly longer timeout would not help, because TCP waits 1 s before retransmitting a SYN. */
export const tcpProbeTimeoutMs = 500;
/** Retry interval for unacknowledged pings. If the pings arrive but the replies are lost, the retries let the peer know that this node is still alive. */
export const pingAgainMs = 500;
/** A member is reported as `silent` if no message has been received from it for this long. A running member sends at least two messages in this period, even if it cannot receive traffic. */
export const silentAfterMs = 1500;
/** How long a node waits before reporting an unresponsive member as `stalled` if the member's machine still accepts TCP connections. The machine might just be overloaded: when 48 agents start on two cores, for example, they take 3 s to respond. */
export const stalledAfterMs = 5000;
/** A stream is considered dead if it receives no traffic while this many consecutive TCP probes to the peer's machine succeed. The node then closes the stream and reconnects (see openraft#1770). */
export const stallsPerStream = 3;
/** Higher threshold used instead of `stallsPerStream` on a node that is not receiving traffic reliably (see `deafAfterMs`). Under heavy packet loss, it is rare for this many TCP probes to succeed in a row. */
export const stallsPerStreamDeaf = 6;
/** Number of unanswered TCP probes after which a silent link is considered to have an outage. This takes about five seconds; after a shorter gap, TCP retransmits soon enough. */
export const outageProbes = 3;

// --- link quality ---

/** Weight of each probe in the smoothed loss rate. With this weight, the rate reflects roughly the last twelve probes. */
export const lossWeight = 1 / 8;
/** If a healthy link carries no traffic for this long, it is assumed to have been interrupted, for example by an outage or a stopped process. Probes lost during an interruption do not cause the link to be marked as lossy. */
export const brokenAfterMs = 5_000;
/** Number of consecutive successful probes needed to reset a link's loss rate after an interruption. A link with 80% packet loss almost never reaches this number. */
export const lossResetProbes = 4;
/** Number of probes that can fail without cancelling a pending reset of a link's loss rate (see `lossResetProbes`). This allows for probes that were sent during the interruption. */
export const lossResetMissesMax = 3;
/** Time without traffic after which a node stops evaluating a link's loss rate. Shorter gaps are normal on a lossy link: with 80% packet loss, a quarter of all TCP segments are lost six times in a row and therefore arrive at least 12.8 s late (RFC 6298). */
export const silenceJudgedMs = 15_000;
/** Smoothed loss rate above which a link is probed at the minimum interval. */
export const doubtfulLoss = 0.1;
/** Smoothed loss rate above which an unresponsive member is reported as `stalled` rather than `silent`. On a healthy path, it takes three consecutive lost probes to exceed this value. */
export const weakSilenceLoss = 0.3;
/** Smoothed loss rate above which a link is marked as lossy. The rate must stay above this value for `lossyAfterMs`. */
export const lossyFrom = 0.4;
/** How long a link's loss rate must stay above `lossyFrom` before the link is marked as lossy. Moderate packet loss (20%) rarely keeps the rate that high. Across 1282 two-minute test runs, there was only one case in which two observers both measured a rate above the threshold for 6 s. */
export const lossyAfterMs = 10_000;
/** Smoothed loss rate below which a lossy link is marked as healthy again. The rate must stay below this value for `lossyQuarantineMs`. */
export const lossyUntil = 0.15;
/** How long a lossy link's loss rate must stay below `lossyUntil` before the link is marked as healthy again. To prevent flapping, this period doubles each time the link becomes lossy again. */
export const lossyQuarantineMs = 30_000;
/** Maximum quarantine period (see `lossyQuarantineMs`) for a link that repeatedly becomes lossy. */
export const lossyQuarantineMaxMs = 16 * 60_000;
/** A link's quarantine period is reset to `lossyQuarantineMs` this long after the link last became lossy. */
export const lossyForgetMs = 60 * 60_000;

// --- suspicion ---

/** Fraction of a member's observers that must accuse it to confirm a suspicion. With K rings, a member has up to 2K observers, so ceil(2K/3) must accuse it. */
export const observersShare = 1 / 3;
/** Minimum number of observers that must accuse a member to confirm a suspicion, provided that enough observers are alive. */
export const observersMin = 2;
/** Time a member is given to refute a confirmed suspicion if its machine refuses connections (that is, its process has exited). This is enough for several round trips, even over a relay. */
export const goneHoldMs = 400;
/** Time a member is given to refute a confirmed suspicion if its machine is not responding. */
export const silentHoldMs = 1000;
/** Time a member is given to refute a confirmed suspicion if its machine still accepts connections. Its process might be suspended, swapping or in a long garbage collection pause. */
export const stalledHoldMs = 8000;
/** Minimum time a degraded member is given to refute a suspicion, unless its process has exited. Under heavy packet loss, a TCP connection can stall for a minute. */
export const degradedHoldMs = 60_000;
/** Members whose suspicion timeouts expire within this window are declared dead together. The window is about one probe interval long. */
export const verdictBatchMs = 2000;
/** Minimum timeout for an unconfirmed suspicion. In a cluster of N members, this value is multiplied by max(1, log10 N). The resulting timeout is half the minimum used in the Lifeguard paper, because probes here run over reliable streams. */
export const suspicionMinMs = 2000;
/** Maximum timeout for an unconfirmed suspicion, as a multiple of the minimum (Lifeguard, section IV-B). */
export const suspicionMaxFactor = 6;
/** How long a node waits before vouching for a suspect that is still sending it messages. A refutation takes only a few round trips. If none has arrived by then, the suspect probably never received the accusation. */
export const vouchAfterMs = 1000;
/** A node considers itself deaf (unable to receive traffic reliably) if more than half of its neighbours have been silent for this long. */
export const deafAfterMs = 4000;
/** Time without traffic from any member after which a node considers itself isolated rather than deaf. */
export const isolatedAfterMs = 30_000;
/** Maximum number of accusations stored per member record. Even in the largest clusters, six accusations are enough to confirm a suspicion. */
export const accusationsMax = 8;

// --- local health ---

/** Maximum tolerated timer delay. If a timer fires later than this, the node assumes that its own process was stalled and does not count the delay against other members. */
export const lateToleranceMs = 150;
/** Highest (worst) local health score. Timeouts grow with the score (Lifeguard, section IV-A). */
export const awarenessMax = 8;

// --- gossip and anti-entropy ---

/** How long a node batches changes before sending them. */
export const gossipWindowMs = 50;
/** How long a node rests for each gossip message that it has sent, multiplied by the number of members and by its local health score plus one. News of failures does not wait. Without this limit, 30 members on two cores never caught up with each other's reports. */
export const gossipSpacingMs = 6;
/** Longest such rest. Pings carry the news meanwhile. */
export const gossipRestMsMax = 3000;
/** Minimum interval between the table comparisons that a node starts while its table keeps changing, multiplied by its local health score plus one. The digests then always differ, and a comparison sends nearly the whole table. */
export const busyComparisonMs = 5000;
/** Number of consecutive digest mismatches with a neighbour that trigger a table comparison. A single mismatch may just mean that an update is still in transit. */
export const digestMissesMax = 2;
/** Number of buckets in the table digest. If one record differs, only 1/32 of the table is transferred. */
export const digestBuckets = 32;
/** Minimum interval between table comparisons with the same neighbour. A well-behaved neighbour never hits this limit, because it requests a comparison only after two digest mismatches. */
export const comparisonIntervalMs = 500;
/** Maximum number of records in one message. A typical record takes about 500 bytes, so a full message stays far below gRPC's 4 MiB limit. */
export const recordsPerMessageMax = 256;
/** Maximum total size of the records in one message, in bytes. This keeps messages far below gRPC's limit, even if the records are large. */
export const recordBytesPerMessageMax = 1024 * 1024;

// --- dialling ---

/** Initial delay before retrying a failed connection attempt. */
export const dialRetryMinMs = 250;
/** Maximum delay between connection attempts to an address. Nodes retry indefinitely, so they reconnect within this time once a machine is back online. */
export const dialRetryMaxMs = 3000;
/** Timeout for a connection attempt. This is only a safeguard, because the transport has a shorter timeout. */
export const dialGiveUpMs = 25_000;
/** Delay before connecting to a new ring neighbour. This avoids needless connections when many members join at once and the neighbours keep changing. */
export const edgeSettleMs = 500;
/** How long a member waits for a peer with a lower ID to open a stream. After this time, the member opens the stream itself. */
export const higherIdDialDelayMs = 400;
/** Maximum number of handshakes a node starts per second, after an initial burst (see `dialBurst`). */
export const dialsPerSecond = 5;
/** Maximum number of handshakes a node starts in a burst. This lets a small cluster form immediately but prevents a handshake storm when a network switch reboots. */
export const dialBurst = 10;
/** Maximum number of concurrent connection attempts. When handshakes are slow because machines are busy, more attempts would only add load. */
export const dialsInFlightMax = 5;
/** Interval at which each node tries to reconnect to a random dead or departed member, so that the cluster recovers from network partitions. */
export const healIntervalMs = 5000;

// --- table ---

/** Maximum size of the member table. Additional members are rejected to limit memory usage. */
export const membersMax = 4096;
/** Retention period for dead members that were never admitted to the cluster. This is long enough for a machine to be switched off over a weekend. */
export const reapDeadMs = 7 * 24 * 3600_000;
/** Retention period for members that left without ever being admitted to the cluster. */
export const reapLeftMs = 24 * 3600_000;
/** Maximum number of records kept for dead or departed members that were never admitted. The oldest are dropped first. The limit is needed because a node with the cluster key could forge thousands of records, each up to about 35 kB including accusations. */
export const endedStrangersMax = 256;
/** Interval between checks for expired member records. */
export const reapIntervalMs = 60_000;
/** Maximum number of tombstones. A tombstone stores the last epoch of a deleted member record, so that stale records cannot resurrect the member. The oldest tombstones are dropped first. */
export const tombstonesMax = 4096;

// --- contents of a record ---

/** Maximum size of a claim (a member's signed description of itself), in bytes. */
export const claimBytesMax = 16 * 1024;
/** Maximum number of capabilities in one claim. */
export const capabilitiesMax = 64;
/** Maximum number of service reports in one claim. */
export const servicesMax = 32;

/** Maximum number of lossy links a node can report. This equals the maximum number of streams. */
export const lossyMax = streamsMax;
/** Maximum number of problems in one claim. */
export const problemsMax = 8;
/** Maximum number of previous cluster IDs in one claim. If a cluster has been recovered more times than this, the oldest IDs are omitted. */
export const formerClustersMax = 8;
/** Maximum accepted value for an epoch, incarnation or size. At one change per millisecond, a counter would take three centuries to reach this value. */
export const absurdCount = 10 ** 13;
/** Maximum accepted increase in a member's incarnation number within an epoch. This allows for one change per second for a year. */
export const incarnationJumpMax = 40_000_000;
/** Maximum number of duplicate identities that a node remembers so that it does not report them twice. */
export const duplicatesRememberedMax = 1000;
