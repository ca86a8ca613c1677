// Timeouts of the package tests, with their reasons.

/** Timeout for building the packages, which takes 8 s on an idle machine. */
export const buildTimeoutMs = 240_000;
/** Timeout for creating a tree with mmdebstrap, which takes 20 s, or longer with a slow mirror. */
export const treeTimeoutMs = 420_000;
/** Timeout for unpacking and starting a tree, which takes 2 s. */
export const openTimeoutMs = 60_000;
/** Interval at which the tests check whether the tree has started. */
export const openPollMs = 20;
/** Timeout for a command in a tree. apt-get takes 5 s to unpack 120 MB. */
export const commandTimeoutMs = 120_000;
/** Timeout for an agent to become the leader of a cluster with one member. The discovery window takes most of this time. */
export const leaderTimeout = '90s';
