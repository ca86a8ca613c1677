// Limits for clusterctl connections.

/** Port on which the agent accepts browser and clusterctl connections from other computers on the tailnet. The firewall lets no user of a member answer on it. */
export const remotePort = 745;
/** How long clusterctl waits for a member on the tailnet to accept a connection. Establishing a relayed connection can take two seconds. */
export const memberConnectMs = 5000;
