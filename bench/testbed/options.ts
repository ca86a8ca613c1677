// Parses options that the benchmarks share.

/** Returns the rows that `--only` names, or all rows if it is not set. @throws Error if a row is unknown */
export function rowsNamed<Row extends { readonly name: string }>(
  only: string | undefined,
  rows: readonly Row[],
): readonly Row[] {
  if (only === undefined) return rows;
  return only.split(',').map(name => {
    const row = rows.find(each => each.name === name);
    if (row !== undefined) return row;
    throw new Error(`unknown row "${name}" for --only: use ${rows.map(each => each.name).join(', ')}`);
  });
}

/** @throws Error if the text is not a whole number from `least` to `most` */
export function wholeNumber(option: string, text: string, least: number, most: number): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < least || value > most)
    throw new Error(`invalid value "${text}" for ${option}: use a whole number from ${least} to ${most}`);
  return value;
}
