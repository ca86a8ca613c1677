// Limits of the k3s integration. Each comment gives the reason for the value.

/** Maximum time for k3s to become ready. It unpacks itself, creates certificates and waits for etcd, which takes minutes on a slow disk. */
export const startDeadlineMs = 300_000;
/** Grace period after k3s starts before its node is considered missing. A small machine may need this long to register it. */
export const settleMs = 120_000;
/** Delay between server restarts when several servers have lost their flannel interface, for example because tailscaled was updated on all of them. */
export const flannelStaggerMs = 90_000;
/** Delay before the agent restarts k3s after its first exit. The delay doubles with each subsequent exit. */
export const restartFirstMs = 5000;
/** Maximum delay before the agent restarts k3s after an exit. */
export const restartMaxMs = 300_000;
/** How long k3s must run to be considered healthy, which resets the restart delay to its minimum. */
export const healthyAfterMs = 600_000;
/** Maximum time for k3s to stop. k3s leaves its pods running, but etcd has to sync its data to disk. */
export const stopTimeoutMs = 60_000;
/** Polling interval while waiting for k3s to stop. */
export const stopPollMs = 250;
/** Timeout for `systemctl`, `ip` and `start-stop-daemon`. These commands finish immediately, unless the machine is swapping. */
export const commandTimeoutMs = 10_000;
/** Timeout for short k3s commands. `k3s token create`, for example, starts a 60 MB program and calls the API. */
export const k3sCommandTimeoutMs = 30_000;
/** Number of k3s log lines to search for the cause of an exit or a delay. A server writes about 900 lines in its first minute, most of them from etcd. */
export const wordLines = 500;
/** Number of log lines to search for the cause after k3s has exited. Older lines show what k3s was waiting for earlier. */
export const fatalLines = 10;
/** Timeout for one API request. etcd reports requests over 100 ms as slow, and fails them after a few seconds. */
export const apiTimeoutMs = 10_000;
/** Maximum number of old server tokens that a server keeps for its snapshots. */
export const formerTokensMax = 8;
/** Timeout for creating the volumes folder. It allows for writes hanging when a storage member fails. */
export const volumesTimeoutMs = 15_000;
/** Lifetime of a join token. This is long enough for k3s to start once. The k3s default is one day. */
export const joinTokenLifeMs = 900_000;
/** A member that asks again within this time gets the same join token, because the first response may have been lost. */
export const joinTokenReuseMs = 600_000;
/** Lease age after which a node is considered stopped. A kubelet renews its lease every 10 s, and Kubernetes considers a node unreachable after 40 s. */
export const leaseGoneMs = 60_000;
/** A server whose lease is older than this does not count towards etcd's majority when another server is removed. A healthy kubelet may miss one or two renewals. */
export const leaseLateMs = 30_000;
/** How long to wait before replacing a server whose machine failed before it joined, or before removing an etcd member that has no Node and does not belong to a ClusterOS server. This is long enough for a machine to reboot, or for a manually added server to join. */
export const lostWaitMs = 300_000;
/** Maximum number of remaining pods to name in a report. */
export const podsShownMax = 5;
/** Maximum number of blocking pods to name in the status of a `leave` operation. The status must also have room for the commands that delete them. */
export const heldPodsShownMax = 3;
/** Maximum number of evidence entries in one report. A member record cannot hold more (membership, `evidenceMax`). */
export const evidenceMax = 16;
/** Interval at which the coordinator polls the nodes. It is long enough to keep the load on the Kubernetes API low. */
export const keepEveryMs = 10_000;
/** Interval at which the coordinator polls the nodes while a member is joining, leaving or draining. */
export const keepBusyMs = 1000;
/** How long an admitted server may take to join before another one is admitted. k3s drops a stalled learner after 5 minutes. */
export const joinWaitMs = 600_000;
/** Maximum number of taint rules in the settings. */
export const taintsMax = 64;
/** For each minor version, the first patch release in which flannel recreates its interface when tailscaled restarts (k3s#12436). */
export const flannelFixedIn: Readonly<Record<string, number>> = {
  '1.33': 13,
  '1.34': 9,
  '1.35': 6,
  '1.36': 2,
};
/** Timeout for `k3s server --cluster-reset`, which reads and rewrites a whole snapshot. The snapshot may be several gigabytes in size, and the disk may be slow. */
export const resetTimeoutMs = 600_000;
/** Timeout for copying a datastore. etcd limits a datastore to 8 GB. */
export const copyTimeoutMs = 600_000;
/** Timeout for `k3s etcd-snapshot save`, which writes the whole datastore. */
export const snapshotTimeoutMs = 120_000;
/** Maximum lifetime of an administrator credential. k3s's own credential has the same lifetime. */
export const credentialLifeMaxMs = 365 * 86_400_000;
/** New credentials are backdated by this amount, because the clocks of two machines may differ. */
export const credentialBackdateMs = 300_000;
/** How far in advance to warn that a certificate will expire. Within this period, k3s renews certificates when it starts. */
export const certificateWarningMs = 120 * 86_400_000;
