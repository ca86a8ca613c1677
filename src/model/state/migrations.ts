// Reads the forms that earlier builds have stored. Each shape accepts such a form, and converts it to the present one (docs/compatibility.md).
import { z } from 'zod';
import { count } from './shapes.ts';
import { copyShape, storageChange, storageShape, volumeShape } from './storage.ts';

/** Before 0.3.0. Nothing says how its disk writes, or whether it has ever been current, so it keeps its flushes and its files. */
const formerCopy = copyShape
  .omit({ deviceIndex: true, isSynchronous: true, hasFiles: true })
  .extend({ slot: copyShape.shape.deviceIndex })
  .transform(({ slot, ...copy }) => ({ ...copy, deviceIndex: slot, isSynchronous: false, hasFiles: true }));

const formerVolume = volumeShape
  .omit({ isStandbyHeld: true, comparedGib: true })
  .extend({
    server: formerCopy,
    standby: formerCopy.optional(),
    replaced: z.array(formerCopy),
    kept: z.array(formerCopy),
  })
  .transform(volume => ({ ...volume, isStandbyHeld: false, comparedGib: 0 }));

/** The storage in a snapshot from before 0.3.0. */
export const formerStorage = storageShape.extend({ volume: formerVolume.optional() });

const formerStamp = z
  .object({ kind: z.literal('stamp'), id: count, stamp: count })
  .transform(change => ({ ...change, isSynchronous: false }));

/** By their kind. */
export const formerCommands = {
  'change-storage': z.object({ from: count, change: z.union([storageChange, formerStamp]) }),
};
