// A member publishes its tailnet device as a capability in its signed record.
import type { Claim } from '../../membership/member.ts';

const prefix = 'tailnet=';

/** Returns `capabilities` with the device entry set to `device` (a Tailscale stable id). Removes the entry if `device` is empty. */
export function withDevice(capabilities: readonly string[], device: string): string[] {
  const others = capabilities.filter(each => !each.startsWith(prefix));
  return [...others, ...(device === '' ? [] : [`${prefix}${device}`])].sort();
}

export const deviceIn = (claim: Pick<Claim, 'capabilities'> | undefined): string =>
  claim?.capabilities.find(each => each.startsWith(prefix))?.slice(prefix.length) ?? '';
