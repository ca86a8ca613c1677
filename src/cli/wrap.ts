// Fits text to the width of the terminal.
import type { Shell } from './shell.ts';

/** For a pipe, and the most that is easy to read. */
const widthMax = 100;

export const widthOf = ({ stdout }: Shell): number => Math.min(stdout.columns || widthMax, widthMax);

/** Breaks one line at spaces. A word that is longer than `width` stays whole. Pure. */
export function wrapped(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

/** Cuts off each line that is longer than `width`. Pure. */
export const clipped = (text: string, width: number): string =>
  text
    .split('\n')
    .map(line => (line.length > width ? `${line.slice(0, width - 3)}...` : line))
    .join('\n');
