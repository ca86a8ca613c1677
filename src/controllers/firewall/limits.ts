// Limits for the firewall integration, with units and rationale.

/** Maximum number of other addresses that a member publishes, for IPv4 and for IPv6. A list in a report can hold 16. */
export const otherAddressesMax = 8;
