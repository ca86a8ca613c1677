// Refuses new connections to a port for a moment.
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { succeeds } from '../../host/run-checked.ts';

const table = 'inet clusteros_refusal';

/**
 * Runs `work` while the port refuses new connections. The refusal ends after `limitS` even if the agent dies.
 * @param work is told whether the port refuses. It does not on a machine without nftables, which the firewall's role reports
 */
export async function whileRefusing<T>(
  host: Host,
  port: number,
  limitS: number,
  work: (refuses: boolean) => Promise<T>,
): Promise<T> {
  const nft = (input: string) =>
    succeeds(host, 'nft', ['--file', '-'], { timeoutMs: commandTimeoutMs, input });
  const removal = `table ${table}\ndelete table ${table}\n`;
  const refuses = await nft(`${removal}table ${table} {
  set ports { type inet_service; flags timeout; elements = { ${port} timeout ${limitS}s }; }
  chain input { type filter hook input priority filter; tcp dport @ports tcp flags & (syn | ack) == syn reject with tcp reset; }
}\n`);
  try {
    return await work(refuses);
  } finally {
    if (refuses) await nft(removal);
  }
}
