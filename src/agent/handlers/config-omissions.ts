// Finds the settings that a document changes only because it does not mention them. Pure.
import { isDeepStrictEqual } from 'node:util';

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The items of a list by their names, such as the users. Each section itself asks before an item is removed, if that does harm. */
const namedItems = (list: unknown): Fields =>
  Object.fromEntries(
    (Array.isArray(list) ? list : [])
      .filter(isFields)
      .flatMap(item => (item.name ? [[item.name, item]] : [])),
  );

/**
 * Returns paths such as `slurm.accounting.enabled` and `users.ada.quota`.
 * @param given the document as it was written
 * @param after what the cluster would have with it
 */
export function leftOut(
  given: unknown,
  before: unknown,
  after: unknown,
  path: readonly string[] = [],
): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  const isGiven = given !== undefined;
  if (isGiven && Array.isArray(before)) {
    const was = namedItems(before);
    const is = namedItems(after);
    return Object.entries(namedItems(given)).flatMap(([name, item]) =>
      leftOut(item, was[name], is[name], [...path, name]),
    );
  }
  if (isFields(before) && (isGiven || isFields(after)))
    return Object.entries(before).flatMap(([key, value]) =>
      leftOut(Object(given)[key], value, Object(after)[key], [...path, key]),
    );
  return isGiven || before === undefined ? [] : [path.join('.')];
}
