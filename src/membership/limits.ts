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
/** A stream that is not needed permanently is closed after it has been unused for this long. Such streams remain after joins, after indirect probes, and when neighbours change. */
export const streamIdleMs = 30_000;
/** A stream to a dead member is closed only if nothing has arrived on it for this long. The member may still be alive, because a lossy path can be silent for a minute. */
export const deadStreamMs = 120_000;
/** Interval at which a node looks for idle streams to close. */
export const streamSweepMs = 5000;

// --- probing ---

/** Shortest interval between two probes of one neighbour. */
export const probeIntervalMinMs = 1000;
/** Average interval between the probes that a node sends, across all its links. It limits the CPU time of an idle agent, which is about 0.065 % of a core for each message received per second. */
export const probeSpacingMs = 200;
/** Random share of the probe interval, so that nodes do not all probe at the same time. */
export const probeJitter = 0.2;
/** If a node receives no ping from a neighbour for this many probe intervals, it sends its own ping. Normally, only one end of a link sends pings. */
export const probeYield = 1.3;
/** Delay before the first probe of a new neighbour. By then, the stream to the neighbour is normally open. */
export const firstProbeDelayMs = 1500;
/** Shortest ping timeout. It prevents a garbage collection from looking like a failure. Above this minimum, the timeout is srtt + 4·rttvar (RFC 6298). */
export const probeTimeoutMinMs = 200;
/** Longest ping timeout. It ensures that a probe ends within its interval. */
export const probeTimeoutMaxMs = 1000;
/** Longest ping timeout of a node with a bad local health score (Lifeguard, section IV-A). */
export const slowTimeoutMaxMs = 3000;
/** Ping timeout before a round trip has been measured. A round trip through a DERP relay can take 300 ms. */
export const probeTimeoutFirstMs = 500;
/** Maximum number of members that a node asks for an indirect probe (SWIM's k). */
export const helpersMax = 3;
/** Timeout for an indirect probe. It leaves time for a helper to open a stream to the member first. */
export const helperTimeoutMs = 600;
/** Maximum number of indirect probes that a node runs for other members at the same time. */
export const relaysMax = 64;
/** If a TCP probe gets no answer within this time, the machine counts as silent. A slightly longer timeout would not help, because TCP sends its second SYN only after 1 s. */
export const tcpProbeTimeoutMs = 500;
/** Interval at which an unanswered ping is sent again. If only the return path is broken, these pings show the other node that this node is alive. */
export const pingAgainMs = 500;
/** A node accuses a member of being `silent` only if nothing has arrived from that member for this long. Even a member that receives nothing sends at least two messages in this time. */
export const silentAfterMs = 1500;
/** If the machine of a silent member still accepts TCP connections, a node accuses the member of being `stalled` only after this long. The machine may just be overloaded: when 48 agents start on two cores, they take 3 s to answer. */
export const stalledAfterMs = 5000;
/** If a member's machine accepts this many TCP probes in a row while nothing arrives on the stream, the stream is dead. The node closes it and dials again (compare openraft#1770). */
export const stallsPerStream = 3;
/** Replaces `stallsPerStream` on a deaf node. With heavy packet loss, a machine rarely accepts this many TCP probes in a row. */
export const stallsPerStreamDeaf = 6;

// --- link quality ---

/** Weight of one probe in the smoothed loss. With this weight, the value reflects about the last twelve probes. */
export const lossWeight = 1 / 8;
/** If nothing arrives on a good link for this long, the path was probably interrupted or the other process was stopped, so the lost probes do not make the link lossy. */
export const brokenAfterMs = 5_000;
/** Number of consecutive probes that must be answered in time after an interruption before earlier losses are forgotten. With 80 % packet loss, this almost never happens. */
export const pardonAnswers = 4;
/** Number of probes that can fail before `pardonAnswers` is reached. They may have been sent during the interruption. */
export const pardonMisses = 3;
/** If a link has been silent for longer than this, a node does not evaluate its loss. Shorter silences are normal on a lossy link: with 80 % packet loss, one in four TCP segments is lost six times in a row, which takes 12.8 s (RFC 6298). */
export const silenceJudgedMs = 15_000;
/** Smoothed loss above which a link is probed at the shortest interval. */
export const doubtfulLoss = 0.1;
/** Smoothed loss above which silence counts only as evidence of a stall. On a good path, two lost probes in a row stay below this value, and three exceed it. */
export const weakSilenceLoss = 0.3;
/** Smoothed loss above which a link becomes lossy, after `lossyAfterMs`. */
export const lossyFrom = 0.4;
/** A link becomes lossy only if its loss stays above `lossyFrom` for this long. With 20 % packet loss, two observers measured such a loss simultaneously for 6 s in only one of 1282 two-minute runs. */
export const lossyAfterMs = 10_000;
/** Smoothed loss below which a lossy link becomes good again, after `lossyQuarantineMs`. */
export const lossyUntil = 0.15;
/** A lossy link becomes good again only if its loss stays below `lossyUntil` for this long. The time doubles with each relapse, so that the link does not flap. */
export const lossyQuarantineMs = 30_000;
/** Maximum value to which `lossyQuarantineMs` grows after several relapses. */
export const lossyQuarantineMaxMs = 16 * 60_000;
/** A node forgets the relapses of a link after this long without a new one. */
export const lossyForgetMs = 60 * 60_000;

// --- suspicion ---

/** Share of a member's observers that must accuse the member to confirm a suspicion: ceil(2K/3) of 2K observers on K rings. */
export const observersShare = 1 / 3;
/** Minimum number of observers that must accuse a member to confirm a suspicion, if that many are alive. */
export const observersMin = 2;
/** Time that a member has to refute a confirmed suspicion if its machine refuses connections, which means that the process is gone. This is enough for several round trips, even over a relay. */
export const goneHoldMs = 400;
/** Time that a member has to refute a confirmed suspicion if its machine does not answer. */
export const silentHoldMs = 1000;
/** Time that a member has to refute a confirmed suspicion if its machine still accepts connections. Its process may be stopped, swapping or in a long garbage collection. */
export const stalledHoldMs = 8000;
/** Minimum time that a degraded member has to refute a suspicion, unless its process is gone. With heavy packet loss, a TCP connection can be silent for a minute. */
export const degradedHoldMs = 60_000;
/** If the time to refute ends for several suspects within this period, they are declared dead together. Each link is probed about once in this period. */
export const verdictBatchMs = 2000;
/** Minimum duration of an unconfirmed suspicion. It is multiplied by max(1, log10 N) for N members. The value is half of Lifeguard's minimum, because probes run over streams. */
export const suspicionMinMs = 2000;
/** Maximum duration of an unconfirmed suspicion, as a multiple of the minimum (Lifeguard, section IV-B). */
export const suspicionMaxFactor = 6;
/** If a node still receives messages from a suspect after this long, it vouches for the suspect. The suspect has probably not received the accusation, because a refutation takes only a few round trips. */
export const vouchAfterMs = 1000;
/** A node is deaf if more than half of its neighbours have sent it nothing for this long. */
export const deafAfterMs = 4000;
/** A node that has heard from nobody for this long counts as isolated, not as deaf. */
export const isolatedAfterMs = 30_000;
/** Maximum number of accusations kept with a record. Even in the largest clusters, six accusations confirm a suspicion. */
export const accusationsMax = 8;

// --- local health ---

/** If a tick is delayed by more than this, the node was stalled, and the silence of other members during the delay does not count against them. */
export const lateToleranceMs = 150;
/** Highest (worst) local health score. Timeouts grow with the score (Lifeguard, section IV-A). */
export const awarenessMax = 8;

// --- gossip and anti-entropy ---

/** A node collects changes for this long, and then sends them together. */
export const gossipWindowMs = 50;
/** Number of consecutive digests from a neighbour that must differ before the tables are compared. A single difference may only mean that an update is still on its way. */
export const digestMissesMax = 2;
/** Number of buckets in the table digest. If one record differs, only 1/32 of the table is transferred. */
export const digestBuckets = 32;
/** Minimum interval between two table comparisons with the same neighbour. An honest neighbour waits longer, because it asks only after two probes with different digests. */
export const comparisonIntervalMs = 500;
/** Maximum number of records in one message: 256 records of about 500 bytes stay far below gRPC's limit of 4 MiB. */
export const recordsPerMessageMax = 256;
/** Maximum total size of the records in one message, in bytes. It keeps messages far below gRPC's limit, even if the records are large. */
export const recordBytesPerMessageMax = 1024 * 1024;

// --- dialling ---

/** Delay before the first retry of an address. */
export const dialRetryMinMs = 250;
/** Maximum delay between two attempts to dial an address. A node never stops dialling, so it reaches a machine at most this long after the machine has come back. */
export const dialRetryMaxMs = 3000;
/** A dial that has neither succeeded nor failed after this long counts as failed. This is only a safeguard, because the transport has a shorter timeout. */
export const dialGiveUpMs = 25_000;
/** A node waits this long before it dials a new ring neighbour. While many members join at once, the neighbours change with each new member. */
export const edgeSettleMs = 500;
/** Of two members, the one with the lower ID dials first. The other member dials only if there is still no stream after this long. */
export const higherIdDialDelayMs = 400;
/** Maximum number of handshakes that a node starts per second, after a burst of `dialBurst`. */
export const dialsPerSecond = 5;
/** Maximum number of handshakes that a node starts in a burst. A small cluster can form immediately, but a rebooting network switch does not cause a storm of handshakes. */
export const dialBurst = 10;
/** Maximum number of simultaneous dials. If busy machines make handshakes slow, additional dials would only add load. */
export const dialsInFlightMax = 5;
/** Interval at which each node dials one absent member, chosen at random, so that partitions heal. */
export const healIntervalMs = 5000;

// --- table ---

/** Maximum number of members in one table. A node rejects further members, to limit its memory use. */
export const membersMax = 4096;
/** A member that was never admitted is forgotten this long after its death. A machine that is off for a weekend is still remembered. */
export const reapDeadMs = 7 * 24 * 3600_000;
/** A member that was never admitted is forgotten this long after it has left. */
export const reapLeftMs = 24 * 3600_000;
/** Maximum number of members that ended and were never admitted. The oldest are forgotten first, because each needs about 35 kB with its accusations, and a node with the cluster key could invent thousands. */
export const endedStrangersMax = 256;
/** Interval at which a node looks for members to forget. */
export const reapIntervalMs = 60_000;
/** Maximum number of forgotten members whose last epoch is kept, so that old records do not bring them back. The oldest are dropped first. */
export const tombstonesMax = 4096;

// --- contents of a record ---

/** Maximum size of one signed claim, in bytes. */
export const claimBytesMax = 16 * 1024;
/** Maximum size of all tags of one member as JSON, in bytes. */
export const tagBytesMax = 4096;
/** Maximum length of a single text in a claim, in characters. */
export const textLengthMax = 512;
/** Maximum number of capabilities in one claim. */
export const capabilitiesMax = 64;
/** Maximum number of service reports in one claim. */
export const servicesMax = 32;
/** Maximum number of evidence entries in one service report. */
export const evidenceMax = 16;
/** Maximum number of lossy links that one node can report. It is the same as the maximum number of streams. */
export const lossyMax = streamsMax;
/** Maximum number of problems in one claim. */
export const problemsMax = 8;
/** Maximum number of previous clusters in one claim. If a cluster has been recovered more often, the claim leaves out the oldest ones. */
export const formerClustersMax = 8;
/** Largest epoch, incarnation or size that is accepted. At one change per millisecond, a counter would take three centuries to reach this value. */
export const absurdCount = 10 ** 13;
/** Maximum amount by which an incarnation may exceed the last known one of the same epoch. This allows one change per second for a year. */
export const incarnationJumpMax = 40_000_000;
/** Maximum number of duplicate identities that a node remembers, so that it reports each only once. */
export const duplicatesRememberedMax = 1000;
