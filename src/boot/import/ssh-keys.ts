// Parses public SSH keys in the authorized_keys format (sshd(8)). Has no side effects. sshd silently skips invalid lines, so this module
// reports them.

import { keyTypeOf, keyTypes } from '../../model/public-key.ts';
import type { Problem } from '../exit.ts';

/**
 * The fields of a line are the options, the key type, the key and a comment. The options can contain spaces only inside quotes, as in
 * `command="ls -l"`.
 */
const format = new RegExp(
  `^(?:(?:"(?:\\\\"|\\\\(?!")|[^"\\\\])*"|[^\\s"])+\\s+)?(${keyTypes.join('|')})\\s+(\\S+)`,
);

/** Returns the key's type and data, without the options or the comment. Returns undefined if the line contains no complete key. */
function identityOf(line: string): string | undefined {
  const [, type = '', encoded = ''] = format.exec(line.trim()) ?? [];
  return keyTypeOf(encoded) === type ? `${type} ${encoded}` : undefined;
}

const isKeyLine = (line: string) => !/^\s*(#|$)/.test(line);

/** Returns the first problem in the text, or undefined if it contains only valid keys, blank lines and comments. */
export function sshKeysProblem(text: string): Problem | undefined {
  if (/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(text))
    return {
      why: 'contains a private key',
      fix: 'use the public key, from the file that ends in .pub; never share the private key',
    };
  const lines = text.split('\n');
  if (!lines.some(isKeyLine))
    return { why: 'does not contain a key', fix: 'add a line from a file that ends in .pub' };
  const wrong = lines.findIndex(line => isKeyLine(line) && identityOf(line) === undefined);
  if (wrong < 0) return undefined;
  return {
    why: `has an invalid public key on line ${wrong + 1}`,
    fix: `use the format TYPE KEY COMMENT, as in a file that ends in .pub; TYPE is one of ${keyTypes.join(', ')}`,
  };
}

/** Appends the keys in `text` to `present`, skipping duplicates. */
export function withSshKeys(present: string, text: string): string {
  const known = new Set(present.split('\n').map(identityOf));
  const lines = present === '' ? [] : [present.trimEnd()];
  for (const line of text.split('\n').filter(isKeyLine)) {
    const identity = identityOf(line);
    if (!known.has(identity)) lines.push(line.trim());
    known.add(identity);
  }
  return `${lines.join('\n')}\n`;
}
