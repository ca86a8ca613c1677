// Limits for the home integration, with units and rationale.

/** Timeout for a gluster command. Most commands take 0.3 s and adding replicas takes 5 s, but any change takes longer if a machine has just failed. */
export const glusterTimeoutMs = 60_000;
/** Timeout for connecting to another glusterd. On a tailnet, the first packet can take up to a second. */
export const glusterPortTimeoutMs = 2000;
/** How long GlusterFS waits for a silent machine, in seconds. Programs on a machine that is cut off wait this long before they get errors, and everybody else waits this long once when a storage member dies. After a gap of more than 25 s, TCP retransmits only at 51 s, so GlusterFS's default of 42 would help no more than 26. */
export const silenceTimeoutS = 60;
/** A change must begin within this time after the coordinator has asked for a confirmation, which takes at most 4 s. */
export const confirmationLifeMs = 5000;
/** How long a new coordinator waits if the previous one does not report that it has stopped. The last second is for clock drift. */
export const takeoverMs = confirmationLifeMs + glusterTimeoutMs + 1000;
/** How long the coordinator must be away before its role moves. Files do not need it, and a shorter gap costs less than a takeover. */
export const coordinatorAwayMs = 15_000;
