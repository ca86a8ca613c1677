// Limits for the firewall integration, with units and rationale.

/** Maximum number of other addresses that a member publishes. A report can hold 16 facts. */
export const otherAddressesMax = 8;
