// What a command is going to do to people's files. `--dry-run` and the question show it.
import { z } from 'zod';

const count = z.int().min(0);

/** `bytes` is the space on the disk. `isComplete` is false if the time ran out, so that there may be more. */
export const amountShape = z.object({ files: count, bytes: count, isComplete: z.boolean() });
export type Amount = z.infer<typeof amountShape>;

/** `reown`: the files get their owner's new ID. `keep`: they keep the old one. `skip`: their paths are too long to be copied. */
export const placeShape = amountShape.extend({
  member: z.string(),
  path: z.string(),
  effect: z.enum(['move', 'copy', 'reown', 'keep', 'skip', 'restore']),
});
export type Place = z.infer<typeof placeShape>;

/** `target` is empty if the files stay where they are. `roomBytes` is absent if the target did not answer. */
export const filePlanShape = z.object({
  places: z.array(placeShape),
  target: z.string(),
  roomBytes: count.exactOptional(),
});
export type FilePlan = z.infer<typeof filePlanShape>;

/** The time for counting files. A request to a member ends after 150 s. */
export const surveyBudgetS = 60;
/** For the task, which may have to start on a busy machine, and for the request around it. */
export const surveyTimeoutS = { task: 90, request: 100 };

/** The space that is missing on the target; 0 if the files fit, or if that is unknown. */
export function shortfallOf({ places, roomBytes = Number.POSITIVE_INFINITY }: FilePlan): number {
  const needed = places.reduce((sum, { effect, bytes }) => sum + (effect === 'skip' ? 0 : bytes), 0);
  return Math.max(0, needed - roomBytes);
}
