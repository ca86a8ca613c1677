// Tells stored data that is damaged from data in a format that this version does not know. Only the first may ever be thrown away.
import type { z } from 'zod';
import { newProblem, type Problem } from './problems/catalogue.ts';
import { ServiceError } from './service-error.ts';

/**
 * Parses the text of a small file. Damage does not leave valid JSON, so JSON of another shape is from another version.
 * @param damaged the problem to report if it is not JSON
 * @throws ServiceError
 */
export function parseStored<Shape extends z.ZodType>(
  shape: Shape,
  text: string,
  file: string,
  damaged: Problem = newProblem('file-damaged', { file }),
): z.infer<Shape> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new ServiceError(damaged, { isPermanent: true });
  }
  const read = shape.safeParse(value);
  if (read.success) return read.data;
  throw new ServiceError(newProblem('format-unknown', { file }), { isPermanent: true });
}
