// Holds this machine back from the lab's own NFS servers. The kernel counts the time, so the hold also begins if the agent hangs.
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked, succeeds } from '../../host/run-checked.ts';
import type { NfsMount } from '../../integrations/nfs/mounts.ts';
import { isIpv4 } from '../../model/home.ts';

const table = 'inet clusteros_hold';
/** Declaring the table first makes the deletion succeed even if it does not exist. */
const removal = `table ${table}\ndelete table ${table}\n`;

/** The set `allowed` has TCP until its time is up. A reset ends the connection, with the requests that it still has. Programs then wait. */
function holdText(mounts: readonly NfsMount[], afterMs: number): string {
  const seconds = Math.floor(afterMs / 1000);
  const elements = seconds > 0 ? `elements = { tcp timeout ${seconds}s };` : '';
  const rules = mounts.map(
    ({ ip, port }) =>
      `${isIpv4(ip) ? 'ip' : 'ip6'} daddr ${ip} tcp dport ${port} meta l4proto != @allowed reject with tcp reset`,
  );
  return `${removal}table ${table} {
  set allowed { type inet_proto; flags timeout; ${elements} }
  chain output { type filter hook output priority filter; ${[...new Set(rules)].join('; ')}; }
}
`;
}

const load = (host: Host, input: string) =>
  runChecked(host, 'nft', ['--file', '-'], { timeoutMs: commandTimeoutMs, input });

export class Hold {
  /** Spares an idle machine a program in each pass. */
  #isRemoved = false;

  /** Stops all traffic to the servers of these mounts after `afterMs`. Replaces an earlier hold. @throws ServiceError */
  async after(host: Host, mounts: readonly NfsMount[], afterMs: number): Promise<void> {
    if (mounts.length === 0) return await this.remove(host);
    this.#isRemoved = false;
    await load(host, holdText(mounts, afterMs));
  }

  exists(host: Host): Promise<boolean> {
    return succeeds(host, 'nft', ['list', 'table', table], { timeoutMs: commandTimeoutMs });
  }

  /** @throws ServiceError */
  async remove(host: Host): Promise<void> {
    if (!this.#isRemoved && (await this.exists(host))) await load(host, removal);
    this.#isRemoved = true;
  }
}
