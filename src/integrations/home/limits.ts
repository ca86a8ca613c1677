// Limits for the home integration, with units and rationale.

/** Number of copies to keep when the home folders are replicated. With three copies, users can still write while one machine is down. */
export const homeCopies = 3;
/** Timeout for a gluster command. Most commands take 0.3 s and adding replicas takes 5 s, but any change takes longer if a machine has just failed. */
export const glusterTimeoutMs = 60_000;
/** Timeout for connecting to another glusterd. On a tailnet, the first packet can take up to a second. */
export const glusterPortTimeoutMs = 2000;
/** Timeout for mounting the home folders. If the NFS server is down, the mount is retried on the next pass. */
export const mountTimeoutMs = 30_000;
/** Timeout for accessing the home folders. When a storage member fails, GlusterFS blocks access for 10 s. */
export const homeAnswerTimeoutMs = 15_000;
/** Maximum number of homes in the wrong hands that a member reports at once. The others are reported when these have been moved aside. */
export const takenHomesMax = 8;
