// Formats error messages for invalid settings files.
import { z } from 'zod';

/** A string setting that can also be written as a number or a boolean: `maxTime: 60` means the same as `maxTime: "60"`. */
export const textual = z
  .union([z.string(), z.number(), z.boolean()], { error: 'expected a string' })
  .transform(value => String(value));

/**
 * Describes the first problem in one line, such as `partitions.0.maxTime: expected a string`.
 * @param known valid setting names, used to suggest a correction for a misspelt name
 */
export function settingsError(error: z.ZodError, known: readonly string[]): string {
  const { refused, path = [] } = firstIssue(error, () => known);
  const where = refused.startsWith('unknown setting') ? path.slice(0, -1) : path;
  return where.length > 0
    ? `${where.join('.')}: ${refused}`
    : path.length > 0
      ? refused
      : `the settings: ${refused}`;
}

/** Why settings are invalid. `path` leads to the value at fault. */
export interface Refused {
  readonly refused: string;
  readonly path?: readonly PropertyKey[];
}

/** @param knownAt returns the valid names in the object at a path */
export function firstIssue(
  { issues }: z.ZodError,
  knownAt: (path: readonly PropertyKey[]) => readonly string[],
): Refused {
  // A misspelt name also causes a "missing setting" error. Report the misspelling, because that is what appears in the user's file.
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  if (!issue) return { refused: 'invalid settings' };
  const { path } = issue;
  if (issue.code !== 'unrecognized_keys') {
    const { message } = (issue.code === 'invalid_key' && issue.issues[0]) || issue;
    // Zod writes "Invalid input: expected string, received undefined" if a setting is missing.
    return {
      refused: message
        .replace(/^Invalid input: /, '')
        .replace(/.* received undefined$/, 'a value is required'),
      path,
    };
  }
  const [name = ''] = issue.keys;
  const near = nearestName(name, knownAt(path));
  return {
    refused: `unknown setting "${name}"${near === undefined ? '' : `; did you mean "${near}"?`}`,
    path: [...path, name],
  };
}

/** The closest known name within two edits of `name`; undefined if there is none. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const byDistance = known
    .map(each => ({ each, letters: editDistance(each.toLowerCase(), name.toLowerCase()) }))
    .sort((a, b) => a.letters - b.letters);
  return byDistance.find(({ letters }) => letters <= 2)?.each;
}

/** Levenshtein distance. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (const [i, left] of [...a].entries()) {
    const next = [i + 1];
    for (const [j, right] of [...b].entries())
      next.push(
        Math.min((next[j] ?? 0) + 1, (row[j + 1] ?? 0) + 1, (row[j] ?? 0) + (left === right ? 0 : 1)),
      );
    row = next;
  }
  return row[b.length] ?? 0;
}

/**
 * Returns saved settings without the names that `shape` does not know. A newer agent saves its new settings too, and this one must keep
 * applying the others. Never use this before an edit, which would then delete the new settings.
 */
export function withoutUnknown(shape: z.ZodType, saved: unknown): unknown {
  const issues = shape.safeParse(saved).error?.issues ?? [];
  const copy: unknown = issues.length === 0 ? saved : structuredClone(saved);
  for (const issue of issues) {
    if (issue.code !== 'unrecognized_keys') continue;
    const owner = issue.path.reduce((value, key) => Reflect.get(Object(value), key), copy);
    for (const key of issue.keys) Reflect.deleteProperty(Object(owner), key);
  }
  return copy;
}
