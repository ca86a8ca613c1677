// One writing program on each member (fixtures/checkpointer.py), over all boots. This process remembers what was confirmed to them.
import { asUser } from '../cluster/cluster.ts';
import { asRoot } from '../journey.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';

export class Checkpointer {
  readonly #host: Host;
  readonly #runs: Child[] = [];

  constructor(host: Host) {
    this.#host = host;
  }

  get #lines(): readonly string[] {
    return this.#runs.flatMap(({ stdout }) => stdout);
  }

  /** The second word of each line of this kind. */
  #valuesOf = (kind: 'sqlite' | 'checkpoint' | 'error') =>
    this.#lines.filter(line => line.startsWith(`${kind} `)).map(line => Number(line.split(' ')[1]));

  get confirmed(): number {
    return this.#lines.length - this.errors;
  }

  get errors(): number {
    return this.#valuesOf('error').length;
  }

  #command = (args: string) => `python3 /opt/checkpointer.py /cluster/home/ada/${this.#host.name} ${args}`;

  /** Starts the program unless it runs, and waits for three more writes of each kind. */
  async goesOn(): Promise<void> {
    if (!this.#runs.at(-1)?.isRunning) {
      const mounted = 'for _ in {1..600}; do grep -q " /cluster nfs" /proc/mounts && break; sleep 1; done';
      const write = this.#command(`write ${1_000_000 * this.#runs.length}`);
      this.#runs.push(await this.#host.spawn(asUser(`${mounted}; exec ${write}`)));
    }
    const counts = () => [this.#valuesOf('sqlite').length, this.#valuesOf('checkpoint').length];
    const before = counts();
    await waitFor(() => counts().every((count, at) => count > (before[at] ?? 0) + 2), {
      what: `the writer on ${this.#host.name}`,
      timeoutMs: 600_000,
      explain: () => [...this.#lines.slice(-5), ...(this.#runs.at(-1)?.stderr ?? [])].join('\n'),
    });
  }

  /** Counts the confirmed writes that `reader` does not see. @throws Error if a file is damaged */
  async lostOn(reader: Host): Promise<number> {
    const rows = new Set(this.#valuesOf('sqlite'));
    const checkpoint = this.#valuesOf('checkpoint').at(-1) ?? 0;
    const found = JSON.parse(await asRoot(reader, `runuser -u ada -- ${this.#command('read')}`));
    return rows.difference(new Set(found.sqlite)).size + Number(found.checkpoint < checkpoint);
  }
}
