// Lists missing programs, each with the command that installs it.
import { isInstalled, missingForLab } from '../../test/harness/lab/requirements.ts';

/** Returns one line for each missing requirement. @param programs maps each program to its Debian package */
export function missingPrograms(programs: Readonly<Record<string, string>>): string[] {
  const lab = missingForLab();
  const missing = Object.entries(programs).filter(([program]) => !isInstalled(program));
  return [
    ...(lab === undefined ? [] : [lab]),
    ...missing.map(([program, name]) => `needs ${program}: run "apt-get install ${name}"`),
  ];
}
