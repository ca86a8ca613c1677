// Makes outside text safe for a report.
import { detailLengthMax } from './limits.ts';

/**
 * Converts `text` to a single line, and truncates it to the maximum length of a report message. Also replaces control characters, which a
 * user can put into file names and job names. The other members would reject a member record that contains one.
 */
export function oneLine(text: string): string {
  return text
    .trim()
    .replace(/\s*\n\s*/g, '; ')
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, detailLengthMax);
}
