// Limits for the k3s integration. Each comment gives the reason for the value.

/** Timeout for k3s to become ready. On startup, k3s unpacks itself, generates certificates and waits for etcd, which can take minutes on a slow disk. */
export const startDeadlineMs = 300_000;
/** How long a new kubelet has to register its node before the node counts as deleted. Node registration can take this long on a small machine. */
export const settleMs = 120_000;
/** Delay between server restarts when several servers have lost their flannel interface, for example because tailscaled was updated on all of them. */
export const flannelStaggerMs = 90_000;
/** Delay before k3s is restarted after its first exit. The delay doubles with each subsequent exit. */
export const restartFirstMs = 5000;
/** Maximum delay before k3s is restarted after an exit. */
export const restartMaxMs = 300_000;
/** How long k3s must run before it is considered healthy and the restart backoff is reset. */
export const healthyAfterMs = 600_000;
/** Timeout for stopping k3s. Pods are left running, but etcd must flush its data to disk. */
export const stopTimeoutMs = 60_000;
/** Polling interval while waiting for k3s to stop. */
export const stopPollMs = 250;
/** Timeout for `systemctl`, `ip` and `start-stop-daemon`. These commands return almost immediately unless the machine is swapping. */
export const commandTimeoutMs = 10_000;
/** Timeout for short k3s commands. Even `k3s token create` has to load a 60 MB program and call the API. */
export const k3sCommandTimeoutMs = 30_000;
/** Number of k3s log lines to search for the cause of an exit or a slow start. A server writes about 900 lines in its first minute, most of them from etcd. */
export const logTailLines = 500;
/** Number of trailing log lines to search for the cause of a k3s exit. Earlier lines only show what k3s had been waiting for. */
export const fatalLines = 10;
/** Timeout for a single API request. etcd considers requests slow after 100 ms and times them out after a few seconds. */
export const apiTimeoutMs = 10_000;
/** Maximum number of previous tokens that a server keeps for restoring snapshots. */
export const formerTokensMax = 8;
/** Timeout for creating the volumes folder. Writes can stall temporarily when a storage member fails. */
export const volumesTimeoutMs = 15_000;
/** Join token lifetime, long enough for one k3s startup. The k3s default is one day. */
export const joinTokenLifeMs = 900_000;
/** How long the coordinator remembers a join token, so that it can send the token again if its first response was lost. */
export const joinTokenReuseMs = 600_000;
/** Lease age after which a node is considered stopped. A kubelet renews its lease every 10 s, and Kubernetes considers a node unreachable after 40 s. */
export const leaseGoneMs = 60_000;
/** When a server is being removed, the other servers count towards etcd quorum only if their leases are no older than this. A healthy kubelet may miss one or two renewals. */
export const leaseLateMs = 30_000;
/** Grace period before replacing a server that went down while joining, or removing an orphaned etcd member (one with no Node and no ClusterOS server). This allows time for a machine to reboot or for a manually added server to join. */
export const lostWaitMs = 300_000;
/** Maximum number of remaining pods listed in a report. */
export const podsShownMax = 5;
/** Maximum number of blocking pods listed in a `leave` operation's status. The limit leaves room for the commands that delete the pods. */
export const heldPodsShownMax = 3;

/** Interval at which the coordinator polls the nodes. It is long enough to keep the load on the Kubernetes API low. */
export const keepEveryMs = 10_000;
/** Interval at which the coordinator polls the nodes while a member is joining, leaving or draining. */
export const keepBusyMs = 1000;
/** How long an admitted server may take to join before another one is admitted. k3s drops a stalled learner after 5 minutes. */
export const joinWaitMs = 600_000;
/** For each minor version, the first patch release in which flannel recreates its interface when tailscaled restarts (k3s#12436). */
export const flannelFixedIn: Readonly<Record<string, number>> = {
  '1.33': 13,
  '1.34': 9,
  '1.35': 6,
  '1.36': 2,
};
/** For each minor version, the first patch release whose containerd follows no link in an image that claims to be a checkpoint (CVE-2026-53489). */
export const checkpointsFixedIn: Readonly<Record<string, number>> = { '1.35': 6, '1.36': 2 };
/** Timeout for `k3s server --cluster-reset`, which reads and rewrites a whole snapshot. The value allows for a multi-gigabyte snapshot on a slow disk. */
export const resetTimeoutMs = 600_000;
/** Timeout for copying a datastore. etcd limits a datastore to 8 GB. */
export const copyTimeoutMs = 600_000;
/** Timeout for `k3s etcd-snapshot save`, which writes the whole datastore. */
export const snapshotTimeoutMs = 120_000;
/** Maximum lifetime of the token in a kubeconfig. k3s's own credential has the same lifetime. */
export const credentialLifeMaxMs = 365 * 86_400_000;
/** Kubernetes issues no token for less. */
export const credentialLifeMinMs = 600_000;
/**
 * How long pods stay on a node that has been unreachable for the 50 s that Kubernetes waits anyway. The default is 300 s. By then, NFS has
 * released the node's locks, and most gaps in a WiFi are over.
 */
export const unreachableToleranceS = 60;
/** Processes and threads in one pod. A fork bomb must leave some for the machine. */
export const podPidsMax = 8192;
/** How far in advance to warn that a certificate will expire. On startup, k3s renews any certificate that expires within this period. */
export const certificateWarningMs = 120 * 86_400_000;
/** How long the coordinator must be unreachable before its role moves. Pods do not need the coordinator, and a move interrupts the join or drain that it is running. */
export const coordinatorAwayMs = 30_000;
/** The limits of a person's container that sets none, and requests less. */
export const containerMemoryGib = 2;
export const containerDiskGib = 10;
/** The size of a person's object other than a ConfigMap or a Secret. An ordinary pod has 5 KiB. */
export const objectKibMax = 128;
/** The memory of k3s with its container runtime, but without the pods. It is twice what k3s requires of a whole server (docs.k3s.io, requirements). */
export const k3sMemoryGibMax = 4;
/** How long after its grace period a forced drain still waits for a pod. The kubelet needs seconds to kill it and unmount its volumes. */
export const podOverdueMs = 60_000;

/** From this start in a row on, k3s counts as failing until it is ready. */
export const crashLoopStarts = 3;
