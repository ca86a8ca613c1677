// Limits of the agent, each with its reason.

/** Default port on which agents listen for peers. */
export const peerPort = 7443;
/** Maximum number of queued inputs for each core (membership and election). Further messages from peers are dropped, which is safe because both cores tolerate lost messages. */
export const inputsMax = 4096;
/** Maximum number of events that the agent keeps in memory for `clusterctl events --local`. */
export const eventsMax = 1000;
/** Delay before changed member records are written to disk, so that one write covers several changes. */
export const tableWriteDelayMs = 200;
/** Delay before a failed write of the member table is retried. */
export const tableRetryMs = 10_000;
/** Delay between a leadership transfer and the leave message, so that the new leader can commit an entry first. */
export const handOverPauseMs = 100;
/** How long a stopping node waits for its leave message to propagate. This covers several gossip intervals. */
export const leaveGraceMs = 400;
/** Maximum time between reconciler passes. Periodic passes repair configuration drift even if the cluster state has not changed. */
export const reconcileIntervalMs = 10_000;
/** How long a member keeps a new observed generation to itself, unless somebody asks. Otherwise, each log entry would cost every member a record from every other. */
export const generationDelayMs = 30_000;
/** How long a member waits before it publishes that a starting role has reached another step. Most steps take less, and each record costs every member time. */
export const progressDelayMs = 2000;
/** Interval at which the agent gives freed memory back. That takes about a millisecond. */
export const trimIntervalMs = 60_000;
/** While no member changes, listeners still run this often, because some wait for a time to pass. */
export const quietNoticeMs = 500;
/** Delay before a reconciler's next pass if the previous pass failed or left work unfinished. */
export const reconcileSoonMs = 2000;
/** A node that has had no confirmation from the majority for this long was cut off, so it does not count that time against absent members. An election or a slow write takes less. */
export const cutOffAfterMs = 8000;
/** How long the set of admitted nodes must be stable before the leader assigns the first role. Until a role is assigned, a standalone node can still join a larger cluster. */
export const settleMs = 2500;
/** How long a standalone node waits for its configured peers before it assigns the first role. In a test on slow emulated machines, nodes took 48 s to find each other. */
export const aloneSettleMs = 60_000;
/** Time limit for the TCP connection, the TLS handshake and both Hello messages. This is long enough even for a relayed connection. */
export const handshakeTimeoutMs = 5000;
/** Overall handshake timeout for a peer that accepts TCP connections but is too busy to respond promptly. */
export const handshakeBusyTimeoutMs = 20_000;
/** Maximum number of unsent bytes per peer stream. Further messages to that peer are dropped. */
export const streamBufferBytesMax = 4 * 1024 * 1024;
/** Maximum number of unsent bytes across all streams. Without this limit, a large number of stalled peers could exhaust memory. */
export const streamsBufferBytesMax = 32 * 1024 * 1024;
/** Number of bytes that each stream is always allowed to buffer, even if the total exceeds `streamsBufferBytesMax`. A healthy peer rarely needs more. */
export const streamBufferBytesMin = 64 * 1024;
/** How long to wait after a stream ends to see whether gRPC also cancels it. This distinguishes a broken connection from a clean close by the peer. */
export const streamEndMs = 50;
/** How long this node waits for a peer to close its side of a stream before closing the connection. */
export const streamCloseMs = 1000;
/** Lifetime of a node certificate. Nodes renew their certificates automatically, so the lifetime only limits how long a leaked key remains usable. Certificates are backdated by the same amount, so that a peer accepts them even if its clock is behind after a boot. */
export const certificateLifeMs = 7 * 24 * 3600 * 1000;
/** Age at which a certificate is due for renewal. The agent then renews the certificate before the next handshake. */
export const certificateRenewMs = 24 * 3600 * 1000;
/** A new node exits with an error after peers have rejected its cluster key this many times. The limit no longer applies once the node has connected to a peer. */
export const keyRefusalsMax = 3;
/** Minimum time before the agent reports the same problem with a peer again. */
export const problemRepeatMs = 600_000;
/** Maximum number of reported peer problems that the agent remembers. Without this limit, a network scan could exhaust memory. */
export const problemsRememberedMax = 1000;
/** Interval between free space checks on the data disk. The check does not call fsync, so an idle disk can sleep. */
export const diskCheckMs = 2000;
/** A write that takes at least this long is slow. A busy hard disk needs about a tenth of this time. */
export const diskSlowWriteMs = 800;
/** Number of slow writes in a row after which the disk is considered slow. */
export const diskSlowWrites = 3;
/** If a single log write takes longer than this, the disk is considered slow. Failover does not depend on this deadline: if the leader's disk hangs, the other voters elect a new leader much sooner. */
export const diskDeadlineMs = 5000;
/** How long after the last slow write a slow disk is tested again. This period is shorter than the delay before the cluster replaces a voter whose disk is slow. */
export const diskSlowHoldMs = 30_000;
/** Size of the reserve file on the data disk. When the disk is nearly full, deleting this file frees enough space for months of log entries. */
export const diskReserveBytes = 16 * 1024 * 1024;
/** What the agent's service reserves in addition, at most 3 % of the disk: enough for SLURM's state, its spool and its database for days. */
export const diskSpareBytes = 512 * 1024 * 1024;
/** A queued job needs three inodes. */
export const diskSpareInodes = 2000;
/** If the data disk has less free space than this, the node cannot be the leader. */
export const diskLowBytes = 16 * 1024 * 1024;
/** Free space required on the data disk before the node can be the leader again. This leaves enough headroom after the reserve file is recreated. */
export const diskRecoveredBytes = 64 * 1024 * 1024;
/** Free space needed to open the log. LevelDB needs this space on startup to write its journal to a new table. */
export const diskNeededBytes = 8 * 1024 * 1024;
/** Time limit for requests that need a majority of the voters. */
export const readTimeoutMs = 3000;
/** How long a stopping agent waits for its reconcilers to finish their current passes. */
export const passGraceMs = 5000;
/** How long a stopping agent waits for the leader to move a role that it has released. The move takes one log entry. */
export const releaseSeenMs = 1000;
/** How long a machine that shuts down waits for its roles to move, and then for its jobs to be requeued. */
export const shutdownRolesMs = 75_000;
export const shutdownJobsMs = 10_000;
/** Time limit for a clean stop. Even after those two waits, it leaves the agent time to log an error before systemd kills it after 120 s. */
export const stopTimeoutMs = 25_000;
/** Maximum average number of new handshakes per second. This limits the load when a switch reboots and all peers reconnect. */
export const handshakesPerSecond = 20;
/** Number of handshakes allowed in a burst before `handshakesPerSecond` applies. */
export const handshakeBurst = 40;
/** Fraction of the handshake limits that one address is allowed to use. This prevents a hostile device from locking out other machines. */
export const handshakeShare = 0.25;
/** Maximum number of addresses tracked for handshake rate limiting. This is enough for the largest supported cluster. */
export const handshakeSourcesMax = 4096;
/** Maximum number of unauthenticated connections per address. */
export const strangerSocketsMax = 16;
/** Maximum number of open connections per member. A member needs one connection for its message stream, one for requests and one for each service whose state it replicates. */
export const memberSocketsMax = 8;
/** Maximum number of concurrent requests per connection. An agent needs only a few. */
export const callsPerConnectionMax = 32;
/** Idle timeout for RPC connections to peers. Connections are reused because a handshake costs more than most requests. */
export const peerCallIdleMs = 60_000;
/** Time after which a server closes a connection without calls. A caller that lost power never closes its connections, and they count towards its limit. A living peer closes first. */
export const connectionIdleMs = 1.5 * peerCallIdleMs;
/** Maximum time to wait for a new leader after a leadership transfer. An election among reachable voters normally completes well within this time. */
export const handOverSeenMs = 1000;
/** How long an operator's leadership transfer is retried while the cluster has a leader. Each attempt interrupts writes. */
export const handOverTimeoutMs = 5000;
/** Default time to wait for a service to start on another node after its role has been moved. The previous holder must first stop the service, and the new holder must install its copy of the service's state. */
export const serviceMovedMs = 25_000;
/** Retry interval for the readiness notification to systemd. Units that depend on the agent cannot start until systemd receives this notification. */
export const notifyRetryMs = 5000;
/** Number of keep-alive pings sent per systemd watchdog period. Sending several pings prevents a single late one from triggering a restart. */
export const watchdogPingsPerPeriod = 3;
/** Maximum auth key lifetime that Tailscale allows: 90 days, in seconds. */
export const tailnetKeyLifeMaxS = 90 * 86_400;
/** Timeout for each command, connection and request in a doctor check. This allows for a DNS lookup, which takes five seconds if the name server does not respond. */
export const doctorTimeoutMs = 6000;
/** Interval at which the agent polls tailscaled while this machine has no usable tailnet address. */
export const tailnetRetryMs = 1000;
/** Interval at which the agent polls tailscaled for new devices and address changes. A new machine does not have to wait for the next poll, because it dials its peers as soon as it starts. */
export const tailnetPollMs = 2000;
/** How long a tailscaled device lookup is cached, so that a machine reconnecting in a loop does not trigger a lookup each time. Entries expire quickly, so that a rejected device can connect soon after an operator tags it. */
export const whoisCacheMs = 2000;
/** Maximum number of cached device lookups. The limit prevents a network scan from exhausting memory, but is high enough for the largest supported cluster. */
export const whoisRememberedMax = 4096;
/** Retry interval when the agent cannot listen on the machine's new tailnet address. */
export const moveRetryMs = 2000;
/** Time reserved for sending the response. When only this much time remains before the client's deadline, the agent stops waiting for a change to take effect. */
export const responseMarginMs = 3000;
/** Maximum time that one request waits for its change to take effect. */
export const changeFollowedMsMax = 600_000;
/** Default time to wait for all reachable members to switch to a new key. Some members must first restart the service that uses the key. */
export const keySwitchTimeoutMs = 25_000;
/** The agent stops waiting for a leader this long before the operator's timeout, so that the reason still arrives. */
export const refusalMarginMs = 700;
/** How long a command without a timeout of its own is retried during a leadership change. An election normally completes within this time. */
export const decisionTimeoutMs = 3000;
/** Retry interval for an operator's command while waiting for a new leader. */
export const decisionRetryMs = 200;
/** Maximum time to wait for this node to apply a committed command. If the wait times out, the response may show stale state. */
export const decisionSeenMs = 1000;
/** How long a removal without a timeout waits for a suspect to be declared dead or alive. A degraded member has a minute to refute. */
export const verdictWaitMs = 70_000;
/** Timeout for a request to another member. This allows time for a relayed connection and for the member to run a program. */
export const peerAnswerTimeoutMs = 3000;
/** Timeout for an operator's command to a service on another member. Some commands are slow, such as taking a multi-gigabyte snapshot. */
export const serviceCallTimeoutMs = 150_000;
/** Minimum duration of a process stall that is reported as an event. Shorter stalls are only counted. */
export const stallReportMs = 1000;
/** Time window within which member failures are treated as simultaneous. */
export const failedTogetherMs = 100;
/** Minimum number of simultaneous member failures that triggers an event about a likely common cause. */
export const failedTogetherMin = 3;
/** Time limit for an HTTP request and its response. Even a scrape over a slow link completes well within this time. */
export const httpRequestTimeoutMs = 3000;
/** Maximum size of an HTTP request header. Prometheus sends less than 1 kB. */
export const httpHeaderBytesMax = 4 * 1024;
/** Maximum number of open HTTP connections. The firewall lets one user open too few to take them all. */
export const httpConnectionsMax = 128;
/** If this node receives no direct response from a monitored member for this long, that member is shown as silent, even if other members can still reach it. The value covers the longest probe interval (4 s), with a margin for a late response. */
export const directSilenceMs = 6000;
/** How long the holder of an exclusive role waits for the service's state to change before telling a standby that nothing has changed. */
export const stateLongPollMs = 3000;
/** Idle timeout for the connection between a standby and the role holder. Without this timeout, a connection to a crashed machine would stay open. */
export const stateSilenceMs = 6000;
/** Initial delay before a standby reconnects to the role holder. The delay doubles with each attempt. */
export const stateRetryMs = 100;
/** Maximum delay before a standby reconnects to the role holder. The delay is short so that the standby finds a restarted holder quickly. */
export const stateRetryMaxMs = 2000;
/** Maximum number of manifest entries in one message. This keeps messages well below gRPC's size limit, even with the longest paths. */
export const manifestEntriesPerMessage = 500;
/** Maximum amount of file content per message. Larger messages would delay other messages on the same connection. */
export const contentPieceBytes = 64 * 1024;
/** Maximum number of files that a standby requests in one call. This keeps the request well below gRPC's size limit. */
export const contentsPerCallMax = 256;
/** Idle timeout for a state file transfer. */
export const contentSilenceMs = 10_000;
/** How long a node releasing an exclusive role waits for the standbys to copy the final state. */
export const releaseAckMs = 1000;
/** How long the connection to a removed node stays open, so that the node can learn of its removal and shut down cleanly. */
export const removalNoticeMs = 500;
/** Maximum number of pending cluster keys that a node stores. Multiple keys are pending only if several operators rotate the key concurrently. */
export const nextKeysMax = 4;
/** Timeout for fetching the cluster key from a peer. This allows time for the cluster to record that a ticket was used. */
export const keyRequestTimeoutMs = 15_000;
/** Maximum number of old cluster keys that the cluster remembers. A member that was offline during a key rotation can rejoin only if the cluster still remembers its key. */
export const formerKeysMax = 256;
/** Retry interval for fetching a missing cluster key. */
export const keyRetryMs = 2000;
/** Polling interval while waiting for all members to switch to a new cluster key. The interval is short because members switch within milliseconds. */
export const keyPollMs = 200;
/** How long a node provisionally uses a cluster key received from a peer. If the cluster state has not confirmed the key by then, the node reverts to its previous key. This allows time to join a cluster, which takes a few seconds, or half a minute on slow machines. */
export const keyTrialMs = 60_000;

/** How long a node with a duplicate identity waits before exiting, so that it can notify the other process. This is enough for one handshake. */
export const duplicateNoticeMs = 1000;
/** Maximum number of open connections per address. A machine normally runs one agent, but the limit is high because tests run many agents on one machine. */
export const addressSocketsMax = 256;
/** How long the leader batches events before adding them to the history. A machine failure causes about ten events within a second. */
export const historyDelayMs = 1000;
/** Maximum length of a history message. Longer messages are truncated, because a program's error output can be several kilobytes long. */
export const historyMessageMax = 500;
/** How long job, pod and load data is cached. Collecting this data requires running squeue and scontrol on one member and querying every other member. */
export const workloadLifeMs = 5000;
/** Refresh interval for an open web page. */
export const overviewIntervalMs = 2000;
/** Maximum size of a request from the web page. The longest field is the drain reason. */
export const httpBodyBytesMax = 4096;
/** Retry interval when the agent cannot listen for user connections on the tailnet, for example because another program is temporarily using the port. */
export const accessRetryMs = 10_000;
/** Idle timeout for a web page's event stream. The agent sends data every two seconds unless it is overloaded. */
export const streamTimeoutMs = 30_000;
/** Maximum number of browser tabs that can have the web page open at once. The remaining connections (up to `httpConnectionsMax` in total) stay free for Prometheus and page loads. */
export const overviewPagesMax = 60;
/** Only tabs that are visible count. */
export const overviewPagesOfPersonMax = 10;
/** Timeout for responding to an HTTP request. The slowest handler waits up to 5 s for SLURM, and then for other members. */
export const httpAnswerTimeoutMs = 15_000;
/** Delay before connections are closed when the access settings change. This allows the user who made the change to receive the response. */
export const accessChangeMs = 1000;
/** Maximum number of connections from one user's computer. A browser opens up to six connections per page. */
export const userSocketsMax = 16;
/** Maximum number of connections from all users' computers together. */
export const usersSocketsMax = 256;
/** Maximum size of a message from a peer or an administrator. This is the default of gRPC. */
export const messageBytesMax = 4 * 1024 * 1024;
/** Maximum size of a request from a user who is not an administrator. The longest such request changes the tags of a member. */
export const userMessageBytesMax = 16 * 1024;
/** Time limit for receiving a gRPC request. The agent then discards the part that has arrived. */
export const requestArrivalMs = 20_000;
/** Maximum number of connections to one read-only socket. Each running clusterctl has one. */
export const viewerSocketsMax = 32;
/** Time between two requests on that socket. The agent runs at a high priority, so users must not be able to keep it busy. */
export const viewerCallIntervalMs = 20;
/** A request that would have to wait longer than this for its turn is refused. */
export const viewerWaitMsMax = 2000;
/** What a client that is not an administrator may send. This is enough for the 50 requests above, and costs the agent a few percent of a core at worst. */
export const clientBytesPerSecond = 8 * 1024;
/** What such a client may send at once: its largest request, twice. */
export const clientBurstBytes = 2 * userMessageBytesMax;
/** The agent handles this much of a client's input before it turns to other work. That is twenty requests at most. */
export const clientSliceBytes = 512;
/** Maximum number of viewers' slow requests to other members. Each takes up to three of the calls that one connection allows. */
export const viewerForwardsMax = 6;
/** Maximum number of viewers' watches. The agent computes a reply for each after every change. */
export const viewerWatchesMax = 64;

/** Role lease duration in a single-member cluster. No other node can take the role, so a long lease is safe. The node then keeps the role even if a resource-intensive job stalls the agent. */
export const roleLeaseAloneMs = 60_000;
/** Minimum interval between role lease renewals. This is shorter than the heartbeat interval, so that every heartbeat renews the lease. A follower's lease is already two heartbeats old when it is renewed, so skipping renewals would leave almost no time for a late heartbeat. */
export const roleLeaseRenewMs = 200;
/** Timeout for nvidia-smi, which needs a second or two to wake GPUs that are not in persistence mode. If the driver hangs, agent startup is delayed by this long. */
export const gpuQueryTimeoutMs = 5000;
/** Maximum length of a fact, in characters. All facts together then take less than a quarter of a member record. */
export const factLengthMax = 128;
