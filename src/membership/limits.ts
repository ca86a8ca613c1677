// Limits and timeouts of the membership protocol. `make limits` copies the reasons to docs/limits.md.

// --- links and streams ---

/** Number of hash rings for each cluster size (Rapid, section 4.1). More rings give each member more observers, but also more streams. */
export const ringsByMembers: readonly { readonly membersMax: number; readonly rings: number }[] = [
  { membersMax: 64, rings: 5 },
  { membersMax: 300, rings: 7 },
  { membersMax: Number.POSITIVE_INFINITY, rings: 9 },
];
/** In a cluster of up to this many members, every member keeps a stream to every other member. */
export const fullMeshMembersMax = 7;
/** Maximum number of open streams per node: 18 to ring neighbours, up to 6 for Raft, and 8 short-lived ones. */
export const streamsMax = 32;
/** Idle timeout for temporary streams. These are left over from joins, indirect probes and neighbour changes. */
export const streamIdleMs = 30_000;
/** Idle timeout for streams to dead members. The member may still be alive, because a lossy path can be silent for a minute. */
export const deadStreamMs = 120_000;
/** Interval between checks for idle streams. */
export const streamSweepMs = 5000;

// --- probing ---

/** Minimum interval between probes of the same neighbour. */
export const probeIntervalMinMs = 1000;
/** Average interval between a node's probes, across all its links. This limits an idle agent's CPU usage. Receiving one message per second costs about 0.065% of a core. */
export const probeSpacingMs = 200;
/** Jitter as a fraction of the probe interval, so that nodes do not all probe at the same time. */
export const probeJitter = 0.2;
/** Number of probe intervals a node waits for a neighbour's ping before sending its own. Normally, only one end of a link sends pings. */
export const probeYield = 1.3;
/** Delay before the first probe of a new neighbour. By then, the stream to the neighbour is normally open. */
export const firstProbeDelayMs = 1500;
/** Shortest ping timeout. This prevents a garbage collection pause from looking like a failure. Above this minimum, the timeout is srtt + 4·rttvar (RFC 6298). */
export const probeTimeoutMinMs = 200;
/** Longest ping timeout. This ensures that a probe finishes within its interval. */
export const probeTimeoutMaxMs = 1000;
/** Longest ping timeout on a node with a poor local health score (Lifeguard, section IV-A). */
export const slowTimeoutMaxMs = 3000;
/** Ping timeout before a round trip has been measured. A round trip through a DERP relay can take 300 ms. */
export const probeTimeoutFirstMs = 500;
/** Maximum number of members asked to perform an indirect probe (SWIM's k). */
export const helpersMax = 3;
/** Timeout for an indirect probe. It leaves time for a helper to open a stream to the member first. */
export const helperTimeoutMs = 600;
/** Maximum number of concurrent indirect probes a node runs on behalf of other members. */
export const relaysMax = 64;
/** TCP probe timeout, after which the machine counts as silent. A slightly longer timeout would not help, because TCP waits 1 s before retransmitting a SYN. */
export const tcpProbeTimeoutMs = 500;
/** Retry interval for unanswered pings. If only the return path is broken, these pings show the other node that this node is alive. */
export const pingAgainMs = 500;
/** How long a member must send nothing before a node reports it as `silent`. Even a member that receives nothing sends at least two messages in this time. */
export const silentAfterMs = 1500;
/** How long a node waits before reporting a silent member as `stalled` if its machine still accepts TCP connections. The machine may just be overloaded: when 48 agents start on two cores, they take 3 s to respond. */
export const stalledAfterMs = 5000;
/** A stream is considered dead if nothing arrives on it while the member's machine accepts this many consecutive TCP probes. The node then closes it and reconnects (see openraft#1770). */
export const stallsPerStream = 3;
/** Used instead of `stallsPerStream` on a deaf node (see `deafAfterMs`). With heavy packet loss, this many consecutive TCP probes rarely succeed. */
export const stallsPerStreamDeaf = 6;

// --- link quality ---

/** Weight of each probe in the smoothed loss rate, which therefore reflects roughly the last twelve probes. */
export const lossWeight = 1 / 8;
/** If a good link is silent for this long, the path was probably interrupted or the other process was stopped, so the lost probes do not mark the link as lossy. */
export const brokenAfterMs = 5_000;
/** Number of consecutive successful probes needed to reset a link's loss rate after an interruption. With 80% packet loss, this almost never happens. */
export const lossResetProbes = 4;
/** Number of failed probes tolerated before `lossResetProbes` is reached. They may have been sent during the interruption. */
export const lossResetMissesMax = 3;
/** A node stops evaluating a link's loss rate once the link has been silent for this long. Shorter gaps are normal on a lossy link: with 80% packet loss, one in four TCP segments is lost six times in a row, which takes 12.8 s (RFC 6298). */
export const silenceJudgedMs = 15_000;
/** Smoothed loss rate above which a link is probed at the minimum interval. */
export const doubtfulLoss = 0.1;
/** Smoothed loss rate above which silence counts only as evidence of a stall. On a good path, it takes three consecutive lost probes to exceed this value. */
export const weakSilenceLoss = 0.3;
/** Smoothed loss rate above which a link is marked as lossy, after `lossyAfterMs`. */
export const lossyFrom = 0.4;
/** How long a link's loss rate must stay above `lossyFrom` before it is marked as lossy. With 20% packet loss, two observers both measured such a rate for 6 s in only one of 1282 two-minute runs. */
export const lossyAfterMs = 10_000;
/** Smoothed loss rate below which a lossy link is marked as good again, after `lossyQuarantineMs`. */
export const lossyUntil = 0.15;
/** How long a lossy link's loss rate must stay below `lossyUntil` before it is marked as good again. The time doubles with each relapse to prevent flapping. */
export const lossyQuarantineMs = 30_000;
/** Upper limit for `lossyQuarantineMs` after repeated relapses. */
export const lossyQuarantineMaxMs = 16 * 60_000;
/** A link's relapse count is reset after this long without a relapse. */
export const lossyForgetMs = 60 * 60_000;

// --- suspicion ---

/** Fraction of a member's observers that must accuse it to confirm a suspicion: ceil(2K/3) of 2K observers on K rings. */
export const observersShare = 1 / 3;
/** Minimum number of observers that must accuse a member to confirm a suspicion, if that many are alive. */
export const observersMin = 2;
/** Time a member is given to refute a confirmed suspicion if its machine refuses connections, which means that the process has exited. This is enough for several round trips, even over a relay. */
export const goneHoldMs = 400;
/** Time a member is given to refute a confirmed suspicion if its machine is not responding. */
export const silentHoldMs = 1000;
/** Time a member is given to refute a confirmed suspicion if its machine still accepts connections. Its process may be stopped, swapping or in a long garbage collection pause. */
export const stalledHoldMs = 8000;
/** Minimum time a degraded member is given to refute a suspicion, unless its process has exited. With heavy packet loss, a TCP connection can be silent for a minute. */
export const degradedHoldMs = 60_000;
/** Suspects whose suspicion timeouts expire within this window are declared dead together. Each link is probed about once in this time. */
export const verdictBatchMs = 2000;
/** Minimum timeout for an unconfirmed suspicion, multiplied by max(1, log10 N) for N members. This is half of Lifeguard's minimum, because probes run over streams. */
export const suspicionMinMs = 2000;
/** Maximum timeout for an unconfirmed suspicion, as a multiple of the minimum (Lifeguard, section IV-B). */
export const suspicionMaxFactor = 6;
/** If a node is still receiving messages from a suspect after this long, it vouches for the suspect. The suspect has probably not received the accusation, because a refutation takes only a few round trips. */
export const vouchAfterMs = 1000;
/** A node considers itself deaf (unable to receive reliably) if it has received nothing from more than half of its neighbours for this long. */
export const deafAfterMs = 4000;
/** A node that has received nothing from any member for this long considers itself isolated rather than deaf. */
export const isolatedAfterMs = 30_000;
/** Maximum number of accusations kept with a record. Even in the largest clusters, six accusations confirm a suspicion. */
export const accusationsMax = 8;

// --- local health ---

/** If a timer fires more than this late, the node assumes that it was stalled and does not count the delay against other members. */
export const lateToleranceMs = 150;
/** Highest (worst) local health score. Timeouts grow with the score (Lifeguard, section IV-A). */
export const awarenessMax = 8;

// --- gossip and anti-entropy ---

/** How long a node batches changes before sending them. */
export const gossipWindowMs = 50;
/** Number of consecutive digest mismatches with a neighbour that trigger a table comparison. A single mismatch may just mean that an update is still in transit. */
export const digestMissesMax = 2;
/** Number of buckets in the table digest. If one record differs, only 1/32 of the table is transferred. */
export const digestBuckets = 32;
/** Minimum interval between table comparisons with the same neighbour. A well-behaved neighbour waits longer, because it requests one only after two digest mismatches. */
export const comparisonIntervalMs = 500;
/** Maximum number of records in one message: 256 records of about 500 bytes stay far below gRPC's limit of 4 MiB. */
export const recordsPerMessageMax = 256;
/** Maximum total size of the records in one message, in bytes. This keeps messages far below gRPC's limit, even if the records are large. */
export const recordBytesPerMessageMax = 1024 * 1024;

// --- dialling ---

/** Delay before the first retry of a failed connection attempt. */
export const dialRetryMinMs = 250;
/** Maximum delay between connection attempts to an address. A node never stops retrying, so it reconnects within this time once a machine is back online. */
export const dialRetryMaxMs = 3000;
/** Timeout for a connection attempt. This is only a safeguard, because the transport has a shorter timeout. */
export const dialGiveUpMs = 25_000;
/** Delay before connecting to a new ring neighbour. When many members join at once, each one changes the set of neighbours. */
export const edgeSettleMs = 500;
/** How long the member with the higher ID waits for the other member to connect before opening the stream itself. */
export const higherIdDialDelayMs = 400;
/** Maximum number of handshakes a node starts per second, after a burst of `dialBurst`. */
export const dialsPerSecond = 5;
/** Maximum number of handshakes a node starts in a burst. This lets a small cluster form immediately but prevents a handshake storm when a network switch reboots. */
export const dialBurst = 10;
/** Maximum number of concurrent connection attempts. When handshakes are slow because machines are busy, more attempts would only add load. */
export const dialsInFlightMax = 5;
/** Interval at which each node tries to connect to a randomly chosen absent member, so that partitions heal. */
export const healIntervalMs = 5000;

// --- table ---

/** Maximum size of the member table. A node rejects further members to limit its memory use. */
export const membersMax = 4096;
/** How long a dead member stays in the table if it was never admitted. This is long enough for a machine that is off for a weekend. */
export const reapDeadMs = 7 * 24 * 3600_000;
/** How long a member that has left stays in the table if it was never admitted. */
export const reapLeftMs = 24 * 3600_000;
/** Maximum number of dead or departed members kept in the table if they were never admitted. The oldest are dropped first. Each takes about 35 kB with its accusations, and a node with the cluster key could forge thousands. */
export const endedStrangersMax = 256;
/** Interval between checks for expired member records. */
export const reapIntervalMs = 60_000;
/** Maximum number of tombstones. A tombstone stores a forgotten member's last epoch, so that old records cannot bring the member back. The oldest are dropped first. */
export const tombstonesMax = 4096;

// --- contents of a record ---

/** Maximum size of one signed claim, in bytes. */
export const claimBytesMax = 16 * 1024;
/** Maximum total size of a member's tags as JSON, in bytes. */
export const tagBytesMax = 4096;
/** Maximum length of a string in a claim, in characters. */
export const textLengthMax = 512;
/** Maximum number of capabilities in one claim. */
export const capabilitiesMax = 64;
/** Maximum number of service reports in one claim. */
export const servicesMax = 32;
/** Maximum number of evidence entries in one service report. */
export const evidenceMax = 16;
/** Maximum number of lossy links a node can report. This equals the maximum number of streams. */
export const lossyMax = streamsMax;
/** Maximum number of problems in one claim. */
export const problemsMax = 8;
/** Maximum number of previous clusters in one claim. If a cluster has been recovered more times than this, the oldest are omitted. */
export const formerClustersMax = 8;
/** Largest accepted epoch, incarnation or size. At one change per millisecond, a counter would take three centuries to reach this value. */
export const absurdCount = 10 ** 13;
/** Maximum increase over the last known incarnation within an epoch. This allows one change per second for a year. */
export const incarnationJumpMax = 40_000_000;
/** Maximum number of duplicate identities a node remembers to avoid reporting them twice. */
export const duplicatesRememberedMax = 1000;
