// Reads from /proc how much a simulated host has sent, and which connections it has.
import { readFileSync } from 'node:fs';

export interface Sent {
  /** Includes the headers of Ethernet, IP, and TCP or UDP. */
  readonly bytes: number;
  readonly packets: number;
}

/** Returns what the host of this process has sent so far. Works only on a `BridgeNetwork`, where each host has its own interface. */
export function sentBy(pid: number): Sent {
  const text = readFileSync(`/proc/${pid}/net/dev`, 'utf8');
  const line = /^\s*eth0:(.*)$/m.exec(text)?.[1];
  if (line === undefined) throw new Error(`process ${pid} has no eth0 in its network namespace`);
  const fields = line.trim().split(/\s+/).map(Number);
  return { bytes: fields[8] ?? Number.NaN, packets: fields[9] ?? Number.NaN };
}

/** Returns the IPv4 addresses to which the host of this process has TCP connections. */
export function connectedAddresses(pid: number): ReadonlySet<string> {
  const established = '01';
  const addresses = ['tcp', 'tcp6'].flatMap(table => {
    const lines = readFileSync(`/proc/${pid}/net/${table}`, 'utf8').trim().split('\n').slice(1);
    return lines.flatMap(line => {
      const [, , remote = '', state] = line.trim().split(/\s+/);
      return state === established ? [addressFrom(remote)] : [];
    });
  });
  return new Set(addresses);
}

/**
 * Parses an address as the kernel prints it, in little-endian hexadecimal. The IPv4 address is the last word of an IPv4-mapped IPv6
 * address.
 */
function addressFrom(remote: string): string {
  const word = remote.slice(0, remote.indexOf(':')).slice(-8);
  return [6, 4, 2, 0].map(at => Number.parseInt(word.slice(at, at + 2), 16)).join('.');
}
