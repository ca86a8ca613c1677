// Reads the versions of installed programs and Debian packages.
import { execFileSync } from 'node:child_process';
import { commandTimeoutMs } from './limits.ts';

/** Returns the trimmed output of a command. @throws Error if the command fails or times out */
export function outputOf(command: string, ...args: string[]): string {
  return execFileSync(command, args, { encoding: 'utf8', timeout: commandTimeoutMs }).trim();
}

/** Returns the installed version of a Debian package; undefined if the package is not installed. */
export function packageVersion(name: string): string | undefined {
  try {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: dpkg's own notation
    return outputOf('dpkg-query', '-W', '-f', '${Version}', name);
  } catch {
    return undefined;
  }
}
