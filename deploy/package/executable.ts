// Builds one executable that contains Node and the bundle (Node.js manual, "Single executable applications").
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ArchitectureName, ownArchitecture } from './architectures.ts';
import type { Bundle } from './bundle.ts';
import { cacheOf } from './program/assets.ts';
import { run } from './tools.ts';

export interface ExecutableOptions {
  readonly architecture: ArchitectureName;
  /** The Node binary to embed the bundle in. */
  readonly runtime: string;
  readonly code: Bundle;
  /** Temporary folder private to this build. */
  readonly work: string;
}

/** A flag for V8's compilers must not be here. It would invalidate Node's own code cache, which triples the time to load node:http2. */
const flags = [
  // The programs mostly wait. V8's default young generation would cost 10 MB or more, and save little.
  '--max-semi-space-size=2',
  // A short command then needs few collections.
  '--min-semi-space-size=2',
  // On a busy machine, a collection of 2 MB would mostly wait for its helper threads.
  '--no-parallel-scavenge',
  // For program/loader.ts.
  '--experimental-vm-modules',
  '--disable-warning=ExperimentalWarning',
];

/** @returns the path of the executable */
export function makeExecutable({ architecture, runtime, code, work }: ExecutableOptions): string {
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  // V8 puts random numbers into its code cache. A fixed seed makes the build reproducible. The cache is only valid with the same flags.
  const node = (...args: readonly string[]) =>
    run(process.execPath, ['--random-seed=1', ...flags, ...args], { cwd: work });
  writeFileSync(join(work, 'loader.mjs'), code.loader);
  for (const [name, text] of [...code.modules, ...code.pageFiles]) writeFileSync(join(work, name), text);
  const modules = [...code.modules.keys()];
  const hasCache = architecture === ownArchitecture;
  if (hasCache) {
    const writer = join(import.meta.dirname, 'code-cache.ts');
    node(writer, '--eager', ...code.quickModules);
    node(writer, ...modules.filter(name => !code.quickModules.includes(name)));
  }
  const assets = [...modules, ...(hasCache ? modules.map(cacheOf) : []), ...code.pageFiles.keys()];
  const settings = {
    // Use relative paths, because they are stored in the executable.
    main: 'loader.mjs',
    mainFormat: 'module',
    assets: Object.fromEntries(assets.map(name => [name, name])),
    output: 'clusteros',
    executable: runtime,
    disableExperimentalSEAWarning: true,
    execArgv: flags,
    // Ignore NODE_OPTIONS, which users set for other programs.
    execArgvExtension: 'none',
  };
  writeFileSync(join(work, 'sea.json'), JSON.stringify(settings));
  node('--build-sea', 'sea.json');
  const file = join(work, 'clusteros');
  chmodSync(file, 0o755);
  return file;
}
