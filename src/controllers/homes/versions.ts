// Keeps both versions of the blocks in which the copies differ, until somebody has chosen one. Any resync overwrites the standby's, so the
// server saves them in the volume, and connects no standby before that. Runs only on the server.
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { blockBytes, readBlocks, writeBlocks } from '../../integrations/drbd/blocks.ts';
import { differingRuns, ownersOf } from '../../integrations/drbd/differences.ts';
import { isInSync } from '../../integrations/drbd/drbd.ts';
import { stopServer } from '../../integrations/nfs/server.ts';
import { memberAt } from '../../model/placement.ts';
import { blocksPerRequestMax } from '../../model/requests.ts';
import { messageOf } from '../../model/service-error.ts';
import type { CopyStatus } from '../../model/statuses.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';
import type { Replica } from './replica.ts';
import {
  readSaved,
  removeSaved,
  removeVersions,
  type Saved,
  saveVersions,
  type Versions,
} from './versions-file.ts';

/** 4 MiB. A disk that has changed more is failing, and the standby then keeps its whole copy instead. */
const blocksMax = 1024;
const blockKib = blockBytes / 1024;
export const savedKibMax = blocksMax * blockKib;
const answerTimeoutMs = 15_000;

const digestOf = (content = '') => hash('sha256', content, 'base64');

/** The numbers of the blocks that this kernel has found to differ; one more than `blocksMax` at most. */
async function differingBlocks({ host, resource }: Replica): Promise<readonly number[]> {
  const numbers = new Set<number>();
  for (const { first, count } of await differingRuns(host, resource.device))
    for (let at = 0; at < count && numbers.size <= blocksMax; at++) numbers.add(first + at);
  return [...numbers];
}

/**
 * Notes what this copy has in the blocks that differ. Call this before it confirms a write alone: afterwards, nothing else tells the
 * standby's version of a block from one that is only outdated. Resolves with the blocks' numbers.
 */
export async function noteDifferences(replica: Replica): Promise<readonly number[]> {
  const { host, resource, image } = replica;
  if (!(await resource.device.state())?.outOfSyncKib) return [];
  const numbers = await differingBlocks(replica);
  const { digests = {} } = (await resource.note()) ?? {};
  const added = numbers.filter(number => !(number in digests));
  if (added.length === 0 || numbers.length > blocksMax) return numbers;
  // Programs may be waiting for the server to go on. A block without a digest is never saved, so the standby keeps it.
  const contents = await readBlocks(host, image.data, added).catch(() => undefined);
  const entries = added.map((number, at) => [number, contents ? digestOf(contents[at]) : '']);
  await resource.remember({ digests: { ...digests, ...Object.fromEntries(entries) } });
  return numbers;
}

/** The choice of a version that only the standby has counts once that copy serves. Until then, it must not let a resync begin. */
async function savedFor({ host, volume, copy }: Replica): Promise<Saved> {
  const { versions, choice } = await readSaved(host);
  const isOfStandby = choice === volume.standby?.node && choice !== copy.node;
  const isIncomplete = (versions?.missing.length ?? 0) > 0;
  return { versions, choice: isOfStandby && isIncomplete ? undefined : choice };
}

export class KeptVersions {
  readonly #counterparts: Counterparts;
  /** For the report, as of the last call. */
  status: CopyStatus['versions'];
  /** Why the standby stays disconnected; undefined if it need not. */
  heldBecause: string | undefined;

  constructor(counterparts: Counterparts) {
    this.#counterparts = counterparts;
  }

  /** Whether a resync would lose no version. @throws ServiceError */
  async mayOverwriteStandby(replica: Replica): Promise<boolean> {
    const { versions, choice } = await savedFor(replica);
    this.heldBecause = choice === undefined ? await this.#save(replica, versions) : undefined;
    return this.heldBecause === undefined;
  }

  /** Saves what a comparison has found, and carries out a choice. Resolves with true if the volume must be served again. @throws ServiceError */
  async maintain(replica: Replica): Promise<boolean> {
    const { host, volume, resource } = replica;
    const state = await resource.device.state();
    const areEqual = isInSync(state) && state?.outOfSyncKib === 0;
    if (areEqual && (await resource.note())?.digests) await resource.remember({ digests: undefined });
    const { versions, choice } = await savedFor(replica);
    if (choice === undefined) {
      const hasLostStandby = !volume.standby && versions !== undefined;
      if ((isInSync(state) && !areEqual) || hasLostStandby) await this.#save(replica, versions);
      else if (versions || !this.heldBecause) this.status = await statusOf(replica, versions);
      return false;
    }
    if (versions && (await useVersion(replica, versions, choice))) return true;
    // Until a resync has made DRBD forget the differences, the choice keeps them from being saved again.
    await (areEqual || !volume.standby ? removeSaved(host) : removeVersions(host));
    this.status = undefined;
    this.heldBecause = undefined;
    return false;
  }

  /** Resolves with the reason why a version is still only on the standby's disk; undefined if none is. */
  async #save(replica: Replica, saved: Versions | undefined): Promise<string | undefined> {
    const { host, volume, copy } = replica;
    const nodes: Versions['nodes'] = [copy.node, volume.standby?.node ?? ''];
    const before = saved ?? { nodes, blocks: [], missing: [] };
    const known = new Set(before.blocks.map(({ number }) => number));
    const found = (await noteDifferences(replica)).filter(number => !known.has(number));
    const fits = known.size + found.length <= blocksMax;
    const { settled, blocks } = fits ? await this.#fetch(replica, found) : { settled: [], blocks: [] };
    const isSwapped =
      !isDeepStrictEqual(before.nodes, nodes) &&
      (before.nodes[1] === nodes[0] || before.nodes[0] === nodes[1]);
    for (const { contents } of isSwapped ? blocks : []) contents.reverse();
    const open = [...new Set([...before.missing, ...found]).difference(new Set(settled))];
    const isBeyondHelp = open.length > 0 && (await this.#askStandby(replica, [])) === null;
    const missing = isBeyondHelp ? [] : open.slice(0, blocksMax + 1);
    const after = { ...before, blocks: [...before.blocks, ...blocks], missing };
    const isEmpty = after.blocks.length + missing.length === 0;
    try {
      if (!isDeepStrictEqual(before, after))
        await (isEmpty ? removeVersions(host) : saveVersions(host, after));
    } catch (error) {
      // A full volume must not count as a server that has failed.
      this.status = await statusOf(replica, {
        ...before,
        missing: [...new Set([...before.missing, ...found])],
      });
      return messageOf(error);
    }
    this.status = await statusOf(replica, isEmpty ? undefined : after);
    if (missing.length === 0) return undefined;
    return fits ? 'they could not be read' : 'there are too many';
  }

  /** Reads both versions. `settled` also has the blocks that have been written since, or that are equal. */
  async #fetch(replica: Replica, numbers: readonly number[]) {
    const { host, resource, image } = replica;
    const { digests = {} } = (await resource.note()) ?? {};
    const noted = numbers.filter(number => digests[number]);
    const settled: number[] = [];
    const blocks: Versions['blocks'] = [];
    for (let from = 0; from < noted.length; from += blocksPerRequestMax) {
      const piece = noted.slice(from, from + blocksPerRequestMax);
      const others = await this.#askStandby(replica, piece);
      if (others === undefined) break;
      // This comes second, so that it shows a write that has reached the standby meanwhile.
      const own = others === null ? [] : await readBlocks(host, image.data, piece);
      const owners = others === null ? [] : await ownersOf(host, piece);
      settled.push(...piece);
      for (const [at, number] of piece.entries()) {
        const ours = own[at];
        const theirs = others?.[at];
        if (ours && theirs && ours !== theirs && digestOf(ours) === digests[number])
          blocks.push({ number, owner: owners[at] ?? '', contents: [ours, theirs] });
      }
    }
    return { settled, blocks };
  }

  /** Null if the standby has no version to lose; undefined if it does not answer. */
  async #askStandby({ view, volume: { standby } }: Replica, numbers: readonly number[]) {
    const member = memberAt(view, standby);
    if (!standby || !member) return null;
    return await this.#counterparts.ask(
      member,
      'home.readBlocks',
      { id: standby.id, numbers },
      answerTimeoutMs,
    );
  }
}

async function statusOf(
  { host, image, copy }: Replica,
  versions: Versions | undefined,
): Promise<CopyStatus['versions']> {
  if (!versions) return undefined;
  const { nodes, blocks, missing } = versions;
  const [first] = blocks;
  const [present] = first ? await readBlocks(host, image.data, [first.number]) : [];
  const side = first?.contents.indexOf(present ?? '') ?? -1;
  const isSecond = side === -1 ? nodes[1] === copy.node : side === 1;
  return {
    kib: blockKib * (blocks.length + missing.length),
    served: nodes[isSecond ? 1 : 0],
    other: nodes[isSecond ? 0 : 1],
    isComplete: missing.length === 0,
  };
}

/** Puts the version of the member `node` into each block that nobody has changed since. Resolves with true if it has stopped the server. */
async function useVersion(replica: Replica, { nodes, blocks }: Versions, node: string): Promise<boolean> {
  const { host, resource, image } = replica;
  const side = nodes.indexOf(node);
  if (side === -1) return false;
  const withWrongVersion = async (among: Versions['blocks']) => {
    const present = await readBlocks(
      host,
      image.data,
      among.map(({ number }) => number),
    );
    return among.filter(({ contents }, at) => present[at] === contents[1 - side]);
  };
  const wrong = await withWrongVersion(blocks);
  // Another file can have got the block, and the same content, such as zeros.
  const owners = await ownersOf(
    host,
    wrong.map(({ number }) => number),
  );
  const due = wrong.filter(({ owner }, at) => owner === owners[at]);
  if (due.length === 0) return false;
  await stopServer(host);
  // The unmount has written what was only in memory.
  const left = await withWrongVersion(due);
  await writeBlocks(
    host,
    resource.device,
    new Map(left.map(({ number, contents }) => [number, contents[side] ?? ''])),
  );
  return true;
}
