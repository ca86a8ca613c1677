// The problems of the firewall, and of the notifications themselves.
import type { Entries } from './entry.ts';

export const network = {
  'firewall-off': {
    severity: 'error',
    text: "the cluster's ports are open to the LAN because nft failed ({output}), and its jobs cannot connect to other machines",
    fix: 'run the agent as root, on a kernel with nf_tables',
  },
  'nft-missing': {
    severity: 'error',
    text: "the cluster's ports are open to the LAN because nft is not installed, and its jobs cannot connect to other machines",
    fix: 'run "apt-get install nftables"',
  },
  'firewall-incomplete': { severity: 'warning', text: '{cause}' },
  'webhook-missing': {
    severity: 'warning',
    text: 'no webhook is set',
    fix: 'run "clusterctl cluster notify set"',
    isQuiet: true,
  },
  'not-sent': { severity: 'warning', text: '{cause}', isQuiet: true },
  'heartbeat-failed': {
    severity: 'warning',
    text: '{cause}',
    fix: 'check the address with its service, or run "clusterctl cluster notify heartbeat" again',
    afterMs: 5 * 60_000,
    subject: '',
  },
} as const satisfies Entries;
