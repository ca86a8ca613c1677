// Tailscale's address ranges.
import { BlockList, isIPv6 } from 'node:net';

/** Tailscale's IPv4 range (CGNAT) and IPv6 range (ULA). */
export const tailnetRange = new BlockList();
tailnetRange.addSubnet('100.64.0.0', 10, 'ipv4');
tailnetRange.addSubnet('fd7a:115c:a1e0::', 48, 'ipv6');

export const isWithin = (range: BlockList, ip: string) => range.check(ip, isIPv6(ip) ? 'ipv6' : 'ipv4');

export function isTailnetAddress(ip: string): boolean {
  return isWithin(tailnetRange, ip);
}
