// Formats and parses HOST:PORT addresses, and checks whether an address belongs to a tailnet.
import { BlockList } from 'node:net';
import { isWithin, tailnetRange } from '../api/tailnet-range.ts';

/** Formats an IP address and a port as HOST:PORT, with brackets around IPv6. */
export function addressOf(ip: string, port: number): string {
  return ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`;
}

/** Returns the host part of HOST:PORT, without the brackets of an IPv6 address. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

export function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

const loopback = new BlockList();
loopback.addSubnet('127.0.0.0', 8, 'ipv4');
loopback.addAddress('::1', 'ipv6');

/** Also recognises IPv4-mapped addresses such as `::ffff:127.0.0.1`, which dual-stack sockets report. */
export function isLoopbackAddress(ip: string): boolean {
  return ip === 'localhost' || isWithin(loopback, ip.replace(/^::ffff:/, ''));
}

/**
 * Returns whether an agent bound to `boundIp` accepts connections from `ip`. An agent on a tailnet or loopback address accepts only peers
 * from the same network.
 */
export function mayConnect(boundIp: string, ip: string): boolean {
  for (const range of [tailnetRange, loopback]) if (isWithin(range, boundIp)) return isWithin(range, ip);
  return true;
}
