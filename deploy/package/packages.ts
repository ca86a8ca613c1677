// Builds the Debian packages clusteros and clusteros-machine.
import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type ArchitectureName, architectures } from './architectures.ts';
import { bundle, noticesOf } from './bundle.ts';
import { clusteros } from './clusteros.ts';
import { clusterosMachine } from './clusteros-machine.ts';
import { makeDeb } from './deb.ts';
import { makeExecutable } from './executable.ts';
import { workFolder } from './folders.ts';
import { runtimeFor } from './runtime.ts';
import type { PackageSettings } from './settings.ts';
import { compilerPackage, jobCp, pamModule, reserveGuard, spankPlugins } from './spank.ts';
import { requirePrograms, sizeOf, step } from './tools.ts';

/** The programs that `buildPackages` runs, each with its Debian package. */
export function programsForPackages(architecture: ArchitectureName): Readonly<Record<string, string>> {
  const { binutils } = architectures[architecture];
  return {
    'dpkg-deb': 'dpkg',
    npm: 'npm',
    tar: 'tar',
    [`${binutils.prefix}strip`]: binutils.package,
    ...compilerPackage(architecture),
  };
}

/** @returns the paths of the packages clusteros and clusteros-machine @throws BuildError if a program is missing or a step fails */
export async function buildPackages(settings: PackageSettings): Promise<readonly string[]> {
  const { root, architecture, version } = settings;
  requirePrograms(programsForPackages(architecture));
  const kept = join(root, 'build/package');
  const work = workFolder(kept);
  const runtime = await step(
    `Node for ${architecture}, without debug symbols`,
    () => runtimeFor(architecture, root, join(kept, 'runtime')),
    ({ program }) => sizeOf(program),
  );
  const addon = join(root, 'node_modules/classic-level/prebuilds', architectures[architecture].addon);
  const addonSha256 = createHash('sha256').update(readFileSync(addon)).digest('hex');
  const code = await step(
    'bundle',
    () => bundle({ root, version, addonSha256 }),
    made => `${made.modules.size} modules, ${made.packages.length} npm packages`,
  );
  const executable = await step(
    'executable',
    () => makeExecutable({ architecture, runtime: runtime.program, code, work: join(work, 'executable') }),
    sizeOf,
  );
  const plugins = await step('SPANK plugin', () => [
    ...spankPlugins(root, architecture, work),
    reserveGuard(root, architecture, work),
    pamModule(root, architecture, work),
    ...jobCp(root, architecture, work),
  ]);
  const notices = `Node.js\n\n${runtime.licence}\n${noticesOf(root, code.packages)}`;
  const debs = await step('manual pages', () => [
    clusteros(settings, { executable, addon, notices, plugins }),
    clusterosMachine(settings),
  ]);
  const files: string[] = [];
  for (const deb of debs)
    files.push(await step(deb.name, () => makeDeb(deb, { ...settings, work: join(work, deb.name) }), sizeOf));
  rmSync(work, { recursive: true });
  return files;
}
