// Limits used by clusterctl, with the reason for each value.

/** Default timeout for requests to the local agent. The leader may need 3 s to reach a majority, or longer on a busy machine. */
export const timeoutMsDefault = 10_000;
/** Default timeout for `wait`. On a slow disk, SLURM and k3s can take several minutes to start for the first time. */
export const waitTimeoutMsDefault = 5 * 60_000;
/** Default timeout for commands that change several members. The slowest is `service move`, which allows 5 s to stop the service on the old member and 20 s to start it on the new one. */
export const moveTimeoutMsDefault = 30_000;
/** Default timeout for commands that wait for the shared folders, which may just be starting or moving. */
export const homeTimeoutMsDefault = 180_000;
/** Timeout for fetching member names for shell completion. Kept short because completion blocks the shell. A local agent responds within a few milliseconds. */
export const completionTimeoutMs = 500;
/** If a member was last seen less than this long ago, its last-seen time is displayed as "now". The value is slightly longer than one probe round. */
export const seenNowMs = 2000;
/** Cluster key length in bytes. The agent requires a 256-bit key. */
export const clusterKeyBytes = 32;
/** Default timeout for `doctor`, which runs its checks sequentially. Each check can take a few seconds. */
export const doctorTimeoutMsDefault = 60_000;
/** Default timeout for `k3s snapshot save`, which writes the whole datastore. */
export const snapshotTimeoutMsDefault = 150_000;
/** Default timeout for `k3s recover`. Allows time for all servers to stop, and for one of them to copy its datastore and restart k3s. */
export const recoverTimeoutMsDefault = 900_000;

/** Refresh interval for `top`. */
export const topIntervalMs = 2000;
/** Polling interval for commands such as `wait` and `member drain`. Some checks make the leader contact the voters, so polling faster would add load to the cluster. */
export const progressPollMs = 500;
/** Minimum interval between progress messages. Without this limit, messages that include an elapsed time would be reprinted every second. */
export const progressIntervalMs = 5000;
/** The members continue after this time. Only the command stops waiting. */
export const installTimeoutMs = 600_000;

export const endpointDefault = 'unix:/run/clusteros/agent.sock';
