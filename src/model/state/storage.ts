// Where the copies of the replicated shared folders are, and which of them is current. The log is the arbiter: every change names the version
// that it has seen, so a member with an outdated view can neither begin to serve nor go on without the other copy.
import { z } from 'zod';
import { count, text } from './shapes.ts';

/** `disk` is the UUID of a file system from `home use-disk`; empty for the member's system disk. */
const place = z.object({ node: text, disk: text.regex(/^[0-9a-f-]*$/) });
export type Place = z.infer<typeof place>;

/** `id` is the log index that placed the copy. The two copies differ in their `slot`, so that one member can have both during a move. */
const copy = place.extend({ id: count, slot: z.literal([0, 1]) });
export type Copy = z.infer<typeof copy>;

const volumeName = text.regex(/^[\w-]+$/);
const volume = z.object({
  /** Tells the copies from those of other clusters and of earlier volumes. */
  name: volumeName,
  /** The space that each copy must reserve. It never falls. */
  sizeGib: count,
  /** True until the first server has its empty file system. Only until then may a server create its copy. */
  isNew: z.boolean(),
  /** This copy has every confirmed write. */
  server: copy,
  standby: copy.optional(),
  /** Whether the standby has every confirmed write too. */
  isStandbyCurrent: z.boolean(),
  /** Former standbys, which keep their files until a new one is current. */
  replaced: z.array(copy).readonly(),
});
export type Volume = z.infer<typeof volume>;

export const storageShape = z.object({
  /** Log index of the last change. */
  version: count,
  /** At most one for each member, the newest last. */
  disks: z.array(place).readonly(),
  volume: volume.optional(),
});
export type Storage = z.infer<typeof storageShape>;

export const emptyStorage: Storage = { version: 0, disks: [] };

const change = <Kind extends string, Fields extends z.ZodRawShape>(kind: Kind, fields: Fields) =>
  z.object({ kind: z.literal(kind), ...fields });

export const storageChange = z.discriminatedUnion('kind', [
  change('add-disk', { place }),
  change('create', { place, name: volumeName, sizeGib: count }),
  change('formatted', {}),
  /** Only the server proposes this. Even if it changes nothing, it proves that the server is still the server. */
  change('confirm', { isStandbyCurrent: z.boolean() }),
  /** The two copies swap their roles. */
  change('hand-over', {}),
  /** The server's copy has failed. The two swap their roles, and it is stale. */
  change('resign', {}),
  change('place-standby', { place }),
  change('drop-standby', {}),
  change('grow', { sizeGib: count }),
  /** Forgets the volume. Its copies stay on their disks. */
  change('discard', {}),
]);
export type StorageChange = z.infer<typeof storageChange>;

/** Returns the storage after the log entry `index`, or the reason for refusing it. */
export function changeStorage(
  { version, disks, volume }: Storage,
  { from, change }: { readonly from: number; readonly change: StorageChange },
  index: number,
): Storage | string {
  if (from !== version) return 'storage-changed-meanwhile';
  const rest = { version: index, disks };
  if (change.kind === 'discard') return rest;
  if (change.kind === 'add-disk') {
    const others = disks.filter(({ node }) => node !== change.place.node);
    return { ...rest, disks: [...others, change.place], ...(volume && { volume }) };
  }
  const next = changedVolume(volume, change, index);
  return next ? { ...rest, volume: next } : 'unsafe-storage-change';
}

function changedVolume(
  volume: Volume | undefined,
  change: Exclude<StorageChange, { kind: 'discard' | 'add-disk' }>,
  id: number,
): Volume | undefined {
  if (!volume) {
    if (change.kind !== 'create') return undefined;
    const { name, sizeGib, place } = change;
    return {
      name,
      sizeGib,
      isNew: true,
      server: { ...place, id, slot: 0 },
      isStandbyCurrent: false,
      replaced: [],
    };
  }
  const { standby, ...alone } = volume;
  const { server, replaced } = volume;
  switch (change.kind) {
    case 'create':
      return undefined;
    case 'formatted':
      return { ...volume, isNew: false };
    case 'confirm':
      if (!change.isStandbyCurrent) return { ...volume, isStandbyCurrent: false };
      return standby && { ...volume, isStandbyCurrent: true, replaced: [] };
    case 'hand-over':
    case 'resign':
      if (!standby || !volume.isStandbyCurrent) return undefined;
      return { ...volume, server: standby, standby: server, isStandbyCurrent: change.kind === 'hand-over' };
    case 'place-standby':
      return {
        ...volume,
        standby: { ...change.place, id, slot: server.slot === 0 ? 1 : 0 },
        isStandbyCurrent: false,
        replaced: standby ? [...replaced, standby] : replaced,
      };
    case 'drop-standby':
      return { ...alone, isStandbyCurrent: false };
    case 'grow':
      return { ...volume, sizeGib: Math.max(volume.sizeGib, change.sizeGib) };
  }
}

/** The server's copy, and then the standby's. */
export const copiesOf = ({ volume }: Storage): readonly Copy[] =>
  [volume?.server, volume?.standby].filter(each => each !== undefined);

/** Whether the present volume will never need its copy `id` again. That stays true, so an outdated view gives no wrong answer. */
export const isGivenUp = (storage: Storage, id: number): boolean =>
  storage.volume !== undefined &&
  id < storage.version &&
  ![...copiesOf(storage), ...storage.volume.replaced].some(each => each.id === id);
