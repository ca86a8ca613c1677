// Where the copies of the replicated shared folders are, and which of them is current. The log is the arbiter: every change names the version
// that it has seen, so a member with an outdated view can neither begin to serve nor go on without the other copy.
import { z } from 'zod';
import { count, text } from './shapes.ts';

/** `disk` is the UUID of a file system from `home use-disk`; empty for the member's system disk. */
const place = z.object({ node: text, disk: text.regex(/^[0-9a-f-]*$/) });
export type Place = z.infer<typeof place>;

export const copyShape = place.extend({
  /** The log index that placed the copy. */
  id: count,
  /** Which of a member's two DRBD devices has the copy. The two copies differ in this, so that one member can have both during a move. */
  deviceIndex: z.literal([0, 1]),
  /** The mark that the member has last left on its disk; 0 for none. Each is higher than the last, so an earlier image lacks it. */
  stamp: count,
  /** Whether each write to it is durable when it completes, as of the last stamp. Only two such copies may do without flushes. */
  isSynchronous: z.boolean(),
  /** Whether it has been current, or takes over the image of a copy that has. A resync then sends little. */
  hasFiles: z.boolean(),
});
export type Copy = z.infer<typeof copyShape>;

/** `lossy`: xfs_repair has removed or moved files, or has zeroed the log. */
const repairOutcome = z.enum(['repaired', 'lossy', 'failed']);
const repair = z.object({
  /** The log index that began it. */
  id: count,
  mayZeroLog: z.boolean(),
  /** Absent while it runs. */
  outcome: repairOutcome.optional(),
});

const volumeName = text.regex(/^[\w-]+$/);
export const volumeShape = z.object({
  /** Tells the copies from those of other clusters and of earlier volumes. */
  name: volumeName,
  /** The space that each copy must reserve. It never falls. */
  sizeGib: count,
  /** True until the first server has its empty file system. Only until then may a server create its copy. */
  isNew: z.boolean(),
  /** This copy has every confirmed write. */
  server: copyShape,
  standby: copyShape.optional(),
  /** Whether the standby has every confirmed write too. */
  isStandbyCurrent: z.boolean(),
  /** Set while the standby stays disconnected, because it has the files from before a repair. */
  isStandbyHeld: z.boolean(),
  /** Former standbys, which keep their files until a new one is current. */
  replaced: z.array(copyShape).readonly(),
  /** Copies that may have writes which the server lacks. Nothing overwrites or deletes them. */
  kept: z.array(copyShape).readonly(),
  /** The wall-clock time at which the copies were last compared; 0 if somebody has asked for that. */
  comparedAtMs: count,
  /** How far the next comparison has come. */
  comparedGib: count,
  /** The last repair of the file system. */
  repair: repair.optional(),
});
export type Volume = z.infer<typeof volumeShape>;

export const storageShape = z.object({
  /** Log index of the last change. */
  version: count,
  /** At most one for each member, the newest last. */
  disks: z.array(place).readonly(),
  volume: volumeShape.optional(),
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
  change('stamp', { id: count, stamp: count, isSynchronous: z.boolean() }),
  change('compared', { atMs: count }),
  change('compared-piece', { toGib: count }),
  change('place-standby', { place }),
  change('drop-standby', {}),
  /** The standby may have writes that the server lacks. */
  change('keep-standby', {}),
  /** Only an operator proposes these two. */
  change('repair', { mayZeroLog: z.boolean() }),
  change('accept-repair', {}),
  change('repaired', { outcome: repairOutcome }),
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
      server: { ...place, id, deviceIndex: 0, stamp: 0, isSynchronous: true, hasFiles: true },
      isStandbyCurrent: false,
      isStandbyHeld: false,
      replaced: [],
      kept: [],
      comparedAtMs: 0,
      comparedGib: 0,
    };
  }
  const { server, standby } = volume;
  switch (change.kind) {
    case 'create':
      return undefined;
    case 'formatted':
      return { ...volume, isNew: false, comparedAtMs: change.atMs };
    case 'confirm':
      if (!change.isStandbyCurrent) return { ...volume, isStandbyCurrent: false };
      if (!standby || volume.isStandbyHeld) return undefined;
      return { ...volume, standby: { ...standby, hasFiles: true }, isStandbyCurrent: true, replaced: [] };
    case 'hand-over':
    case 'fail-over':
      if (!standby || !volume.isStandbyCurrent) return undefined;
      return { ...volume, server: standby, standby: server, isStandbyCurrent: change.kind === 'hand-over' };
    case 'accept-loss':
      return servedFrom(volume, change.id);
    case 'stamp':
      return stamped(volume, change);
    case 'compared':
      return { ...volume, comparedAtMs: change.atMs, comparedGib: 0 };
    case 'compared-piece':
      return { ...volume, comparedGib: change.toGib };
    case 'place-standby':
      return withNewStandby(volume, change.place, id);
    case 'drop-standby':
      return withoutStandby(volume);
    case 'keep-standby':
      return standby && { ...withoutStandby(volume), kept: [...volume.kept, standby] };
    case 'repair':
      if (isBeingRepaired(volume)) return undefined;
      return {
        ...volume,
        repair: { id, mayZeroLog: change.mayZeroLog },
        isStandbyCurrent: false,
        isStandbyHeld: standby?.hasFiles === true,
      };
    case 'repaired':
      return (
        volume.repair && {
          ...volume,
          repair: { ...volume.repair, outcome: change.outcome },
          isStandbyHeld: volume.isStandbyHeld && change.outcome !== 'repaired',
        }
      );
    case 'accept-repair':
      return isBeingRepaired(volume) ? undefined : { ...volume, isStandbyHeld: false };
    case 'grow':
      return { ...volume, sizeGib: Math.max(volume.sizeGib, change.sizeGib) };
  }
}

export const isBeingRepaired = ({ repair }: Pick<Volume, 'repair'>): boolean =>
  repair !== undefined && repair.outcome === undefined;

export const isSamePlace = (a: Place, b: Place | undefined) => a.node === b?.node && a.disk === b.disk;

function withoutStandby({ standby: _, ...alone }: Volume): Volume {
  return { ...alone, isStandbyCurrent: false, isStandbyHeld: false };
}

function stamped(
  volume: Volume,
  { id, stamp, isSynchronous }: Pick<Copy, 'id' | 'stamp' | 'isSynchronous'>,
): Volume | undefined {
  const { server, standby } = volume;
  if (id === server.id) return { ...volume, server: { ...server, stamp, isSynchronous } };
  return id === standby?.id ? { ...volume, standby: { ...standby, stamp, isSynchronous } } : undefined;
}

/** The new standby takes over the image of a replaced copy at its place. A standby that has never had the files is given up at once. */
function withNewStandby(volume: Volume, place: Place, id: number): Volume {
  const { server, standby, replaced } = volume;
  const former = standby?.hasFiles ? [...replaced, standby] : replaced;
  const elsewhere = former.filter(each => !isSamePlace(each, place));
  const hasFiles = elsewhere.length < former.length;
  const deviceIndex = server.deviceIndex === 0 ? 1 : 0;
  return {
    ...withoutStandby(volume),
    standby: { ...place, id, deviceIndex, stamp: 0, isSynchronous: true, hasFiles },
    replaced: elsewhere,
  };
}

function servedFrom(volume: Volume, id: number): Volume | undefined {
  const { repair: _, ...alone } = withoutStandby(volume);
  const chosen = everyCopyOf(volume).find(each => each.id === id);
  const kept = everyCopyOf(volume).filter(each => each !== chosen);
  return chosen && { ...alone, server: { ...chosen, stamp: 0, hasFiles: true }, replaced: [], kept };
}

/** A recovered log may lack its last entries, so either copy may be the newer one. The two must not meet again. */
export function recoveredStorage(storage: Storage, index: number): Storage {
  if (!storage.volume) return storage;
  const { standby, kept, replaced } = storage.volume;
  const volume = {
    ...withoutStandby(storage.volume),
    replaced: [],
    kept: [...kept, ...replaced, ...(standby ? [standby] : [])],
  };
  return { ...storage, version: index, volume };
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
