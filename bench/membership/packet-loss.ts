// Drops a random share of the packets that arrive in a network namespace. Uses `numgen random` of nftables, because some kernels lack
// netem.
import { runOutside } from '../../test/harness/lab/network.ts';

/** Drops `percent` % of the packets from the address `from`, or of all packets if `from` is not set. Replaces earlier rules. */
export async function losePackets(namespace: string, percent: number, from?: string): Promise<void> {
  const who = from === undefined ? 'iifname "eth0"' : `ip saddr ${from}`;
  const rules = [
    'table ip bench',
    'delete table ip bench',
    'table ip bench {',
    '  chain loss {',
    '    type filter hook prerouting priority 0; policy accept;',
    `    ${who} numgen random mod 100 < ${percent} counter drop`,
    '  }',
    '}\n',
  ];
  await nft(namespace, rules.join('\n'));
}

/** Stops dropping packets. @returns the number of dropped packets */
export async function endLoss(namespace: string): Promise<number> {
  const listing = await nft(namespace, 'list table ip bench\n');
  await nft(namespace, 'delete table ip bench\n');
  return Number(/counter packets (\d+)/.exec(listing)?.[1] ?? Number.NaN);
}

async function nft(namespace: string, script: string): Promise<string> {
  return await runOutside('ip', ['netns', 'exec', namespace, 'nft', '-f', '-'], script);
}
