// Reads one section of the configuration from the cluster state. A section that this version cannot read is never taken for its defaults:
// its reader throws, so whatever depends on it stops, and reports that.
import type { z } from 'zod';
import { oneLine } from './one-line.ts';
import { newProblem } from './problems/catalogue.ts';
import { remembered } from './remembered.ts';
import { withoutUnknown } from './schema.ts';
import { ServiceError } from './service-error.ts';
import type { ClusterView } from './view.ts';

/** Returns the settings of a section, with their defaults. @throws ServiceError `settings-unreadable` */
export type SectionReader<Settings> = (view: Pick<ClusterView, 'settings'>) => Settings;

/**
 * @param shape has the names that this version knows. A newer one may have stored more
 * @param settingsFrom validates the rest
 */
export function sectionReader<Settings extends object>(
  section: string,
  shape: z.ZodType,
  settingsFrom: (stored: unknown) => Settings | { readonly refused: string },
): SectionReader<Settings> {
  const absent = {};
  const parsed = remembered(({ settings = {} }: { readonly settings?: unknown }) =>
    settingsFrom(withoutUnknown(shape, settings)),
  );
  return ({ settings }) => {
    const read = parsed(settings[section] ?? absent);
    if (!('refused' in read)) return read;
    const problem = newProblem('settings-unreadable', { what: section, why: oneLine(read.refused) });
    throw new ServiceError(problem, { isPermanent: true });
  };
}

export const isUnreadable = (error: unknown): error is ServiceError =>
  error instanceof ServiceError && error.reason === 'settings-unreadable';

/** Returns undefined if `compute` needs a section that is unreadable. For what must go on without it, such as `clusterctl status`. */
export function ifReadable<Result>(compute: () => Result): Result | undefined {
  try {
    return compute();
  } catch (error) {
    if (isUnreadable(error)) return undefined;
    throw error;
  }
}
