// Parses a settings file with one NAME=VALUE per line. Does not use a shell, so the file cannot run commands, and passphrases need no
// escaping. Error messages contain line numbers and setting names, but never values.
import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { BootError } from './exit.ts';
import { settingsBytesMax } from './limits.ts';

/**
 * Matches names that are safe to include in error messages, because they look like misspelt settings. Other text before an "=" could be
 * part of a cluster key or a passphrase.
 */
const isSafeToShow = /^(?=.{1,40}$)[A-Z]+(_[A-Z0-9]+)+$/;

export interface EnvLine {
  readonly value: string;
  /** Line number, starting at 1. */
  readonly line: number;
}

/**
 * Parses settings. Ignores blank lines and lines that start with "#", and removes quotes around a value.
 * @param source file name to use in error messages
 * @param names all valid setting names, to list in the hint
 * @throws BootError with the line number, the setting name and a hint
 */
export function envLinesFrom(
  text: string,
  source: string,
  isName: (name: string) => boolean,
  names: string,
): Map<string, EnvLine> {
  const found = new Map<string, EnvLine>();
  // A file that was written on Windows may start with a byte order mark and have CRLF line endings.
  const lines = text.replace(/^\uFEFF/, '').split('\n');
  for (const [index, raw] of lines.entries()) {
    const line = index + 1;
    const refuse = (what: string, fix: string) => BootError.usage(`${source}, line ${line}: ${what}`, fix);
    const setting = raw.trim();
    if (setting === '' || setting.startsWith('#')) continue;
    const [, name = '', rest = ''] = /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/s.exec(setting) ?? [];
    if (name === '')
      throw refuse(
        'expected NAME=VALUE',
        'use the format NAME=VALUE, without spaces around the "="; this file is not a shell script',
      );
    if (!isName(name))
      throw refuse(
        `${isSafeToShow.test(name) ? name : 'the text before the "="'} is not a known setting`,
        `use one of ${names}`,
      );
    if (found.has(name)) throw refuse(`${name} is set twice`, 'delete one of the two lines');
    const [, , quoted] = /^(["'])(.*)\1$/s.exec(rest) ?? [];
    if (quoted === undefined && /^["']|\s#/.test(rest))
      throw refuse(
        `${name} has an opening quote but no closing quote, or contains " #"`,
        'quote the whole value, and put comments on separate lines',
      );
    found.set(name, { value: quoted ?? rest, line });
  }
  return found;
}

/**
 * Reads a settings file. Like ssh, rejects a file that other users can read.
 * @param isOptional whether to treat a missing file as empty
 * @throws BootError with the path and a hint
 */
export async function readPrivateFile(path: string, isOptional: boolean): Promise<string> {
  if (!existsSync(path)) {
    if (isOptional) return '';
    throw BootError.usage(`${path} does not exist`, 'choose another file');
  }
  const { mode, size } = await stat(path);
  if ((mode & 0o077) !== 0)
    throw BootError.usage(
      `${path} can be read by others (mode ${(mode & 0o777).toString(8).padStart(4, '0')})`,
      `run "chmod 0600 ${path}"`,
    );
  if (size > settingsBytesMax)
    throw BootError.usage(`${path} is too large for a settings file (${size} bytes)`, 'check the path');
  return await readFile(path, 'utf8');
}
