// The networks of `clusterctl user access allow`, on which plain HTTP is acceptable.
import { BlockList, isIPv6 } from 'node:net';
import { isWithin } from '../../api/tailnet-range.ts';
import { accessIn } from '../../model/access.ts';
import type { AdminContext } from './handler.ts';

/** Whether an administrator has allowed people to sign in from this address. */
export function isOnPageNetwork({ agent }: Pick<AdminContext, 'agent'>, ip: string): boolean {
  const allowed = new BlockList();
  for (const network of accessIn(agent.state).networks) {
    const [start = '', bits] = network.split('/');
    allowed.addSubnet(start, Number(bits), isIPv6(start) ? 'ipv6' : 'ipv4');
  }
  return isWithin(allowed, ip);
}
