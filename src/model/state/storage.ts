// Where the copies of the replicated shared folders are, and which of them is current. The log is the arbiter: every change names the version
// that it has seen, so a member with an outdated view can neither begin to serve nor go on without the other copy.
import { z } from 'zod';
import { count, text } from './shapes.ts';

/** `disk` is the UUID of a file system from `home use-disk`; empty for the member's system disk. */
const place = z.object({ node: text, disk: text.regex(/^[0-9a-f-]*$/) });
export type Place = z.infer<typeof place>;

const copy = place.extend({
  /** The log index that placed the copy. */
  id: count,
  /** The two copies differ in this, so that one member can have both during a move. */
  /** Which of a member's two DRBD devices has the copy. */
  deviceIndex: z.literal([0, 1]),
  /** The mark that the member has last left on its disk; 0 for none. An earlier image of that disk lacks it. */
  stamp: count,
});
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
  /** Copies that may have writes which the server lacks. Nothing overwrites or deletes them. */
  kept: z.array(copy).readonly(),
  /** The wall-clock time at which the copies were last compared; 0 if somebody has asked for that. */
  comparedAtMs: count,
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
  change('formatted', { atMs: count }),
  /** Only the server calls the standby current. Even if this changes nothing, it proves that the server is still the server. */
  change('confirm', { isStandbyCurrent: z.boolean() }),
  /** The two copies swap their roles. */
  change('hand-over', {}),
  /** The server has failed. The two swap their roles, and its copy is stale. */
  change('fail-over', {}),
  /** Only an operator proposes this. The copy `id` serves, although it may lack writes. */
  change('accept-loss', { id: count }),
  change('stamp', { id: count, stamp: count }),
  change('compared', { atMs: count }),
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
      server: { ...place, id, deviceIndex: 0, stamp: 0 },
      isStandbyCurrent: false,
      replaced: [],
      kept: [],
      comparedAtMs: 0,
    };
  }
  const { standby, ...alone } = volume;
  const { server, replaced } = volume;
  switch (change.kind) {
    case 'create':
      return undefined;
    case 'formatted':
      return { ...volume, isNew: false, comparedAtMs: change.atMs };
    case 'confirm':
      if (!change.isStandbyCurrent) return { ...volume, isStandbyCurrent: false };
      return standby && { ...volume, isStandbyCurrent: true, replaced: [] };
    case 'hand-over':
    case 'fail-over':
      if (!standby || !volume.isStandbyCurrent) return undefined;
      return { ...volume, server: standby, standby: server, isStandbyCurrent: change.kind === 'hand-over' };
    case 'accept-loss':
      return servedFrom(volume, change.id);
    case 'stamp':
      if (change.id === server.id) return { ...volume, server: { ...server, stamp: change.stamp } };
      return change.id === standby?.id
        ? { ...volume, standby: { ...standby, stamp: change.stamp } }
        : undefined;
    case 'compared':
      return { ...volume, comparedAtMs: change.atMs };
    case 'place-standby':
      return {
        ...volume,
        standby: { ...change.place, id, deviceIndex: server.deviceIndex === 0 ? 1 : 0, stamp: 0 },
        isStandbyCurrent: false,
        replaced: standby ? [...replaced, standby] : replaced,
      };
    case 'drop-standby':
      return { ...alone, isStandbyCurrent: false };
    case 'grow':
      return { ...volume, sizeGib: Math.max(volume.sizeGib, change.sizeGib) };
  }
}

function servedFrom(volume: Volume, id: number): Volume | undefined {
  const { standby: _, ...alone } = volume;
  const chosen = everyCopyOf(volume).find(each => each.id === id);
  const kept = everyCopyOf(volume).filter(each => each !== chosen);
  return chosen && { ...alone, server: { ...chosen, stamp: 0 }, isStandbyCurrent: false, replaced: [], kept };
}

/** A recovered log may lack its last entries, so either copy may be the newer one. The two must not meet again. */
export function recoveredStorage(storage: Storage, index: number): Storage {
  if (!storage.volume) return storage;
  const { standby, ...alone } = storage.volume;
  const kept = [...alone.kept, ...alone.replaced, ...(standby ? [standby] : [])];
  return { ...storage, version: index, volume: { ...alone, isStandbyCurrent: false, replaced: [], kept } };
}

/** Also the copies that get no more writes. */
export const everyCopyOf = ({ server, standby, replaced, kept }: Volume): readonly Copy[] => [
  server,
  ...(standby ? [standby] : []),
  ...replaced,
  ...kept,
];

/** The server's copy, and then the standby's. */
export const copiesOf = ({ volume }: Storage): readonly Copy[] =>
  [volume?.server, volume?.standby].filter(each => each !== undefined);

/** Whether the present volume will never need its copy `id` again. That stays true, so an outdated view gives no wrong answer. */
export const isGivenUp = (storage: Storage, id: number): boolean =>
  storage.volume !== undefined &&
  id < storage.version &&
  !everyCopyOf(storage.volume).some(each => each.id === id);
