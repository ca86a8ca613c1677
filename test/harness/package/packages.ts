// Builds packages from this checkout for a test, and reads their control fields.
import { fileURLToPath } from 'node:url';
import { must } from '../command.ts';
import { buildTimeoutMs } from './limits.ts';

const script = fileURLToPath(new URL('../../../deploy/package/build.ts', import.meta.url));

/** Runs the same build as `make package`. @param settings environment variables of the build @throws Error with its output if it fails */
export function buildPackages(settings: Readonly<Record<string, string>>, umask = '022'): void {
  const argv = ['-c', `umask ${umask}; exec "$@"`, 'sh', process.execPath, script];
  must('sh', argv, { env: settings, timeoutMs: buildTimeoutMs });
}

/** Returns a field of a package's control file. */
export function fieldOf(deb: string, field: string): string {
  return must('dpkg-deb', ['--field', deb, field]).trim();
}

/** Returns the packages that apt would install for a field such as Depends: the first of each group of alternatives. */
export function namesIn(field: string): string[] {
  return field.split(', ').map(each => each.split(/[ |]/)[0] ?? '');
}
