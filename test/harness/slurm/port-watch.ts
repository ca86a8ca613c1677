// Detects whether two members serve the same port at the same time. A host outside the cluster connects to the port on all members ten
// times a second, and records which members accept. If two members accept at the same time, their turns interleave.
import { fileURLToPath } from 'node:url';
import { configureCommand } from '../configure.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';

interface Taken {
  readonly host: string;
  readonly fromMs: number;
  readonly toMs: number;
}

export class PortWatch {
  readonly #child: Child;

  private constructor(child: Child) {
    this.#child = child;
  }

  /** Starts connecting to `ips` from `bystander`, until `end` is called. The members' firewalls must let it in (`trust`). */
  static async begin(bystander: Host, port: number, ips: readonly string[]): Promise<PortWatch> {
    const script = fileURLToPath(new URL('../fixtures/port-asker.ts', import.meta.url));
    return new PortWatch(await bystander.spawn([process.execPath, script, String(port), ...ips]));
  }

  /** Returns the addresses that have accepted connections so far, in order. Each turn is listed once. */
  turns(): readonly string[] {
    return turnsOf(this.#child.stdout.map(line => JSON.parse(line) as Taken));
  }

  async end(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#child.exited;
  }
}

/** Returns the address for each turn, in order. An address has another turn if a different address accepted a connection in between. */
export function turnsOf(taken: readonly Taken[]): readonly string[] {
  const inOrder = taken.toSorted((a, b) => a.toMs - b.toMs);
  return inOrder.map(({ host }) => host).filter((host, at, all) => host !== all[at - 1]);
}

/** Lets `bystander` through the members' firewalls. */
export async function trust(on: Host, bystander: Host): Promise<void> {
  const { exitCode, stderr } = await on.run(
    configureCommand('firewall', { trustedNetworks: [bystander.ip] }, '--yes'),
    { timeoutMs: 60_000 },
  );
  if (exitCode !== 0) throw new Error(stderr);
}
