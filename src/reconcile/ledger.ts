// Hands cores, memory and GPUs from one scheduler to the other, so that both never offer them at once. A scheduler claims its share before it
// offers it, and releases the rest only after it was seen not to use it. The claims are on disk, because jobs and pods outlive the agent.
import { textOf } from '../host/file-text.ts';
import type { Host } from '../host/host.ts';
import { SerialQueue } from '../host/serial.ts';
import { noShare, type Share, shareShape, sharesOf, unionOf } from '../model/division.ts';
import { newProblem } from '../model/problems/catalogue.ts';
import { parseStored } from '../model/stored.ts';
import type { ClusterView, ViewNode } from '../model/view.ts';

type Side = 'jobs' | 'pods';

const queues = new WeakMap<Host, SerialQueue>();

const hasBoth = ({ capabilities }: ViewNode) =>
  capabilities.includes('slurm-worker') && capabilities.includes('k3s-node');

export class Ledger {
  readonly #folder: string;
  readonly #side: Side;

  /** @param folder the agent's data folder */
  constructor(folder: string, side: Side) {
    this.#folder = folder;
    this.#side = side;
  }

  /** Returns the part of this side's share that the other side has released; undefined if the machine's size is unknown. */
  async claim(host: Host, view: ClusterView, node: ViewNode): Promise<Share | undefined> {
    const shares = sharesOf(view, node);
    if (!shares) return undefined;
    const queue = queues.get(host) ?? new SerialQueue();
    queues.set(host, queue);
    return queue.run(async () => {
      const other = this.#side === 'jobs' ? 'pods' : 'jobs';
      const held = hasBoth(node) ? await this.#read(host, other) : noShare;
      const wanted = shares[this.#side];
      const free = (key: 'cores' | 'memoryMib') =>
        Math.max(0, wanted[key] - Math.max(0, held[key] - shares[other][key]));
      const granted = { cores: free('cores'), memoryMib: free('memoryMib'), gpus: wanted.gpus && !held.gpus };
      await this.hold(host, unionOf(granted, await this.#read(host, this.#side)));
      return granted;
    });
  }

  /** Records that this side uses and offers no more than `share`. */
  async hold(host: Host, share: Share): Promise<void> {
    const text = JSON.stringify(shareShape.parse(share));
    if (text !== JSON.stringify(await this.#read(host, this.#side)))
      await host.writeFile(this.#fileOf(this.#side), text, { mode: 0o600 });
  }

  #fileOf(side: Side): string {
    return `${this.#folder}/share-of-${side}.json`;
  }

  async #read(host: Host, side: Side): Promise<Share> {
    const file = this.#fileOf(side);
    const text = await textOf(host, file);
    if (text === undefined) return noShare;
    return parseStored(shareShape, text, file, newProblem('ledger-damaged', { file }));
  }
}
