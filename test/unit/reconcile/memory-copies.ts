// A fake of Copies. A node that follows the holder of a role always has the holder's latest state.

import { isNewer } from '../../../src/agent/replication/manifest.ts';
import type { Copies, CopyName } from '../../../src/reconcile/copies.ts';
import type { Counterpart } from '../../../src/reconcile/counterparts.ts';
import type { MemoryHost } from '../host/memory-host.ts';

interface Copy extends CopyName {
  readonly files: ReadonlyMap<string, string>;
}

/** The nodes that copy state from each other, by node ID. */
export class CopyWorld {
  readonly nodes = new Map<string, MemoryCopies>();
  /** Node ID → the copy on its disk, which survives a restart. */
  readonly disks = new Map<string, Copy>();
  generation = 0;
  /** IDs of the nodes that do not say which copy they have. */
  silent: readonly string[] = [];
}

export class MemoryCopies implements Copies {
  readonly #world: CopyWorld;
  readonly #host: MemoryHost;
  readonly #id: string;
  #held: { readonly token: number; readonly folder: string } | undefined;
  #holder: string | undefined;

  constructor(world: CopyWorld, id: string, host: MemoryHost) {
    this.#world = world;
    this.#host = host;
    this.#id = id;
    world.nodes.set(id, this);
  }

  async recover(): Promise<void> {}

  async hold(token: number, folder: string): Promise<void> {
    this.#holder = undefined;
    this.#held = { token, folder };
  }

  problem = () => undefined;

  async release(): Promise<void> {
    this.#save(this.state());
    this.#held = undefined;
  }

  follow(holder: Counterpart | undefined): void {
    this.#holder = holder?.id;
    if (holder) this.#held = undefined;
  }

  newest(): CopyName | undefined {
    this.#save(this.#world.nodes.get(this.#holder ?? '')?.state());
    return this.#world.disks.get(this.#id);
  }

  async newestFrom(peers: readonly Counterpart[]) {
    const { nodes, disks } = this.#world;
    for (const { id } of peers) this.#save(nodes.get(id)?.state() ?? disks.get(id));
    return { copy: this.newest(), missed: [], silent: this.#world.silent };
  }

  async materialise(folder: string): Promise<void> {
    const copy = this.#world.disks.get(this.#id);
    if (!copy) throw new Error('there is no complete copy');
    for (const path of this.#host.files.keys())
      if (path.startsWith(`${folder}/`)) this.#host.files.delete(path);
    for (const [path, content] of copy.files) this.#host.put(`${folder}/${path}`, content);
  }

  #save(copy: Copy | undefined): void {
    if (copy && isNewer(copy, this.#world.disks.get(this.#id))) this.#world.disks.set(this.#id, copy);
  }

  /** The current state if this node is the holder, and otherwise undefined. */
  state(): Copy | undefined {
    if (!this.#held) return undefined;
    const { token, folder } = this.#held;
    const paths = [...this.#host.files.keys()].filter(path => path.startsWith(`${folder}/`));
    const files = new Map(paths.map(path => [path.slice(folder.length + 1), this.#host.text(path)]));
    this.#world.generation += 1;
    return { token, generation: this.#world.generation, files };
  }
}
