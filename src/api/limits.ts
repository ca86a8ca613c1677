// Limits for clusterctl connections, and for text shown by clusterctl and the web page.

/** Maximum number of names listed on one line of output. Any remaining names are summarised as a count so that the line fits in a terminal. */
export const namesShownMax = 3;
/** Port on which the agent accepts browser and clusterctl connections from other computers on the tailnet. The firewall lets no user of a member answer on it. */
export const remotePort = 745;
/** How long clusterctl waits for a member on the tailnet to accept a connection. Establishing a relayed connection can take two seconds. */
export const memberConnectMs = 5000;
