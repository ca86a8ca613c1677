// The network between virtual machines. It is a multicast group on the loopback interface.
import { randomInt } from 'node:crypto';

/**
 * Returns the ADDRESS:PORT of a random group from the organization-local range (RFC 2365), so that two test runs do not use the same
 * network.
 */
export const randomWire = () => `239.192.${randomInt(256)}.${randomInt(256)}:${randomInt(20_000, 30_000)}`;
