// Loads the scripts that lie next to the code. deploy/dev/check-scripts checks them, and values reach a shell script only as quoted variables.
import { readFileSync } from 'node:fs';

/** Reads a script, given as `new URL('./NAME.sh', import.meta.url)`. The package contains the text instead (deploy/package/bundle.ts). */
export const readScript = (file: URL): string => readFileSync(file, 'utf8');

type Value = string | number | readonly string[];

const quoted = (value: string | number) => `'${String(value).replaceAll("'", "'\\''")}'`;

/**
 * Returns a script that begins by setting `variables`. A list becomes a bash array.
 * @param comment the second line, for a script that is saved where people find it
 */
export function withVariables(
  script: string,
  variables: Readonly<Record<string, Value>>,
  comment = '',
): string {
  const [interpreter, ...body] = script.split('\n');
  const lines = Object.entries(variables).map(
    ([name, value]) =>
      `${name}=${typeof value === 'object' ? `(${value.map(quoted).join(' ')})` : quoted(value)}`,
  );
  return [interpreter, ...(comment === '' ? [] : [comment]), ...lines, ...body].join('\n');
}
