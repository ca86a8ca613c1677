// Parses durations such as `10s`, and formats durations, counts, sizes and lists, and keeps users' text from reordering a line.
// It imports nothing, so the web page can use it too.

/** How many names fit on one line of a terminal. */
export const namesShownMax = 3;

const unitMs = { ms: 1, s: 1000, m: 60_000, h: 3600_000, d: 24 * 3600_000 } as const;

/**
 * The embeddings, overrides and isolates of Unicode's bidirectional algorithm (UAX #9), which reorder the rest of a line. Arabic and Hebrew
 * need none of them. Their marks stay, and so do the joiners of emoji.
 */
const bidiControls = /[\u202a-\u202e\u2066-\u2069]/g;

/** All text passes here on its way to a terminal, the page or a webhook. */
export const withoutBidiControls = (text: string): string => text.replace(bidiControls, '');

/** For JSON, and for YAML in double quotes. A program still reads the same value. */
export const escapeBidiControls = (text: string): string =>
  text.replace(bidiControls, each => `\\u${each.charCodeAt(0).toString(16)}`);

/** Parses `500ms`, `10s`, `1.5m`, `1h` or `2d` into milliseconds. Returns undefined if `text` is invalid or zero. */
export function durationMsFrom(text: string): number | undefined {
  const [, count, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(text) ?? [];
  if (count === undefined || unit === undefined) return undefined;
  const ms = Math.round(Number(count) * unitMs[unit as keyof typeof unitMs]);
  return ms > 0 ? ms : undefined;
}

/** Formats an age in its largest unit, rounded down: `9s`, `2h`. */
export function ageText(ms: number): string {
  return partsOf(ms)[0] ?? '0s';
}

/** Formats a duration in its two largest units: `850ms`, `9s`, `3d 4h`, `2m`. */
export function spanText(ms: number): string {
  if (ms > 0 && ms < unitMs.s) return `${Math.round(ms)}ms`;
  return partsOf(ms).join(' ') || '0s';
}

function partsOf(ms: number): string[] {
  const units = ['d', 'h', 'm', 's'] as const;
  const first = units.findIndex(unit => ms >= unitMs[unit]);
  if (first < 0) return [];
  let rest = ms;
  return units.slice(first, first + 2).flatMap(unit => {
    const count = Math.floor(rest / unitMs[unit]);
    rest -= count * unitMs[unit];
    return count === 0 ? [] : [`${count}${unit}`];
  });
}

/** Formats a count with its noun: `1 member`, `2 members`. */
export function countText(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Counts how often each word occurs: `alive: 2, left: 1`. */
export function tallyText(words: readonly string[]): string {
  const groups = Object.entries(Object.groupBy(words, word => word));
  return groups.map(([word, all = []]) => `${word}: ${all.length}`).join(', ');
}

/** Formats a list of names, shortening it if necessary: `atlas, borea and ceres`, `atlas, borea, ceres and 2 more`. */
export function listed(names: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  if (names.length > namesShownMax) return someOf(names);
  return allListed(names, conjunction);
}

/** Like {@link listed}, but never leaves anything out. */
export const allListed = (names: readonly string[], conjunction: 'and' | 'or' = 'and'): string =>
  names.join(', ').replace(/, ([^,]*)$/, ` ${conjunction} $1`);

/** Joins the first `shownMax` texts, and counts the others: `a, b and 2 more`, `a; b; and 2 more`. */
export function someOf(
  texts: readonly string[],
  { shownMax = namesShownMax, separator = ', ' } = {},
): string {
  const shown = texts.slice(0, shownMax).join(separator);
  const hidden = texts.length - shownMax;
  if (hidden <= 0) return shown;
  return `${shown}${separator === ', ' ? ' ' : separator}and ${hidden} more`;
}

/** Formats a size: `812 B`, `1.5 MiB`, `300 MiB`, `20.0 GiB`. */
export function sizeText(bytes: number): string {
  if (bytes < 100_000) return `${bytes} B`;
  const mib = bytes / 2 ** 20;
  if (mib >= 2 ** 20) return `${(mib / 2 ** 20).toFixed(1)} TiB`;
  if (mib >= 1024) return `${(mib / 1024).toFixed(1)} GiB`;
  return `${mib.toFixed(mib < 10 ? 1 : 0)} MiB`;
}
