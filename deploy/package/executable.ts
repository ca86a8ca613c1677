// Builds one executable that contains Node and the bundle (Node.js manual, "Single executable applications").
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ArchitectureName, ownArchitecture } from './architectures.ts';
import { run } from './tools.ts';

export interface ExecutableOptions {
  readonly architecture: ArchitectureName;
  /** The Node binary to embed the bundle in. */
  readonly runtime: string;
  readonly code: Uint8Array;
  /** Temporary folder private to this build. */
  readonly work: string;
}

/** @returns the path of the executable */
export function makeExecutable({ architecture, runtime, code, work }: ExecutableOptions): string {
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  writeFileSync(join(work, 'clusteros.mjs'), code);
  const settings = {
    // Use a relative path, because it is stored in the executable.
    main: 'clusteros.mjs',
    mainFormat: 'module',
    output: 'clusteros',
    executable: runtime,
    disableExperimentalSEAWarning: true,
    useCodeCache: architecture === ownArchitecture,
    // The programs mostly wait. V8's default young generation and its optimising compilers would each cost 10 MB or more, and save little.
    // On a busy machine, a collection of 2 MB would mostly wait for its helper threads.
    execArgv: ['--max-semi-space-size=2', '--max-opt=1', '--no-parallel-scavenge'],
    // Ignore NODE_OPTIONS, which users set for other programs.
    execArgvExtension: 'none',
  };
  writeFileSync(join(work, 'sea.json'), JSON.stringify(settings));
  // V8 puts random numbers into its code cache. A fixed seed makes the build reproducible. The cache is only valid with the same flags.
  run(process.execPath, ['--random-seed=1', ...settings.execArgv, '--build-sea', 'sea.json'], { cwd: work });
  const file = join(work, 'clusteros');
  chmodSync(file, 0o755);
  return file;
}
