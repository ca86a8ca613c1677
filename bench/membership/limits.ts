// Limits, pauses and counts of the membership benchmark.

/** Maximum number of agents. Their addresses are 100.64.0.N. */
export const agentsMax = 250;
/** Default cluster sizes (--nodes). */
export const defaultSizes: readonly number[] = [3, 16, 48];
/** Default number of runs (--runs). It is high enough that a single outlier does not change the median. */
export const defaultRuns = 10;

/** Timeout for all agents to start. It is long, because up to 48 Node processes share two cores. */
export const listenTimeoutMs = 180_000;
/** Timeout for a cluster to form. It is a hundred times as long as Serf needs with 48 agents. */
export const formTimeoutMs = 120_000;
/**
 * Pause between the formation of a cluster and the first failure. In this time, the agents elect a leader and close the unused streams,
 * which takes 30 s.
 */
export const settleMs = 40_000;
/** Pause after each failure, so that its effects are over before the next one. */
export const cooldownMs = 3_000;
/** Maximum random delay before a failure. It covers several probe periods (1 s in both programs), so that failures occur in all phases. */
export const phaseMaxMs = 3_000;
/** Timeout for all agents to mark a member as failed. The longest time measured with Serf was 12.3 s. */
export const detectionTimeoutMs = 60_000;
/** Timeout for all agents to see a restarted agent. They normally need one or two seconds. */
export const returnTimeoutMs = 60_000;
/**
 * Timeout for all agents to see each other after a disconnected host has been reconnected. Serf tries to reconnect to one failed member
 * every 30 s.
 */
export const healTimeoutMs = 120_000;

/** Duration of a SIGSTOP. It is shorter than the time that Serf needs to detect a failure. */
export const longPauseMs = 4_000;
/** Time for which the event loop of an agent is blocked. */
export const blockMs = 3_000;
/** Timeout for the inspector to listen after SIGUSR1. */
export const inspectorTimeoutMs = 5_000;
/** Timeout for the program that blocks an event loop, including its start and the block itself. */
export const blockCommandTimeoutMs = 20_000;
/** Maximum number of pauses of each kind per cluster size. Each takes half a minute. */
export const pauseRunsMax = 5;
/** Failure reports are counted until this long after a pause. Serf takes up to 4·log10(48) s to turn a suspicion into a failure. */
export const pauseWatchMs = 10_000;

/** Packet loss on one link, in percent, in each direction. */
export const linkLossPercent = 20;
/** Duration of the packet loss on one link. It covers 30 probe periods. */
export const linkLossMs = 30_000;
/** Maximum number of links to test. Each takes half a minute. */
export const linkLossLinksMax = 3;
/** Packet loss for all packets to one agent, in percent. */
export const inboundLossPercent = 80;
/** Duration of the packet loss on one agent. */
export const inboundLossMs = 90_000;
/** Cluster size for the test with packet loss on one agent, if `--nodes` includes it. */
export const inboundLossSize = 16;
/** Maximum number of runs with packet loss on one agent. Each takes more than 100 s. */
export const inboundLossRunsMax = 3;

/** Maximum cluster size for a cold start. */
export const coldSizeMax = 16;
/** Pause between killing all agents and restarting them. */
export const coldPauseMs = 2_000;
/** Goal for a cold start: all agents see each other within this time. */
export const coldGoalMs = 5_000;
/** Timeout for a cold start. In earlier measurements, clusters that were still split after this time stayed split. */
export const coldTimeoutMs = 30_000;

/** Pause before idle agents are measured, so that the first garbage collections are over. */
export const idleSettleMs = 30_000;
/** Duration of the measurement of idle agents. The kernel counts CPU time in ticks of 10 ms, which are 0.017 % of a core over this time. */
export const idleWindowMs = 60_000;
/** Number of empty grpc-js servers that are measured for comparison. */
export const floorCount = 3;
/** Timeout for an empty server to listen. It normally takes about 0.3 s. */
export const floorTimeoutMs = 20_000;

/**
 * Interval at which the benchmark checks the logs of the agents. It does not affect the results, which use the time at which each log line
 * arrived.
 */
export const checkMs = 20;
/** Timeout for one call of `clusterctl` or `serf members`. */
export const tableTimeoutMs = 20_000;
