// Settings for the `firewall` service. Pure.
import { z } from 'zod';
import { trustedNetworksMax } from './limits.ts';
import { settingsError } from './schema.ts';
import { sectionReader } from './section.ts';

export const service = 'firewall';

/**
 * The TCP ports on which a user's program is open to the lab. Notebooks listen there too, and have a token. The range is above that of
 * the editors' sshd, and below the NodePorts of Kubernetes.
 */
export const sharedPorts = { first: 24_000, last: 24_999 } as const;

export const firewallShape = z.strictObject({
  trustedNetworks: z
    .array(
      z.union([z.cidrv4(), z.cidrv6(), z.ipv4(), z.ipv6()], {
        error: 'must be an address or a network, such as 10.1.0.0/24',
      }),
    )
    .max(trustedNetworksMax)
    .default([])
    .describe(
      'Addresses and networks that may reach every port on the machines, also those of users, such as a login machine that is not in the cluster.',
    ),
});
export type FirewallSettings = z.infer<typeof firewallShape>;

/** The settings in `value`, or the reason why they are invalid. */
export function settingsFrom(value: unknown): FirewallSettings | { readonly refused: string } {
  const { data, error } = firewallShape.safeParse(value);
  return data ?? { refused: settingsError(error, Object.keys(firewallShape.shape)) };
}

export const settingsIn = sectionReader(service, firewallShape, settingsFrom);
