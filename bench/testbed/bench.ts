// Runs a benchmark as a command: parses the options, checks the requirements, and removes everything that the benchmark has created, even
// after Ctrl-C.

import { logProgress } from './progress.ts';
import { Resources, removeOrphanedResources } from './resources.ts';

const exitCodes = { done: 0, failed: 1, usage: 2, SIGINT: 130, SIGTERM: 143 } as const;
let current: Resources | undefined;
let isInterrupted = false;

/** Runs one measurement and cleans up after it. If it fails, prints the reason and returns undefined. */
export type Measure = <Result>(
  what: string,
  run: (resources: Resources) => Promise<Result>,
) => Promise<Result | undefined>;

export interface Bench<CommandLine extends { readonly help: boolean }> {
  readonly usage: string;
  /** @throws Error with a one-line message if an option is invalid */
  parse(args: readonly string[]): CommandLine;
  /** Returns one line for each missing requirement. */
  missing(commandLine: CommandLine): readonly string[];
  /** @returns true if everything was measured */
  run(commandLine: CommandLine, measure: Measure): Promise<boolean>;
}

/** @returns the exit code */
export async function runBench<CommandLine extends { readonly help: boolean }>(
  bench: Bench<CommandLine>,
): Promise<number> {
  let commandLine: CommandLine;
  try {
    commandLine = bench.parse(process.argv.slice(2));
  } catch (error) {
    process.stderr.write(`error: ${messageOf(error)}\n${bench.usage}`);
    return exitCodes.usage;
  }
  if (commandLine.help) {
    process.stdout.write(bench.usage);
    return exitCodes.done;
  }
  const missing = bench.missing(commandLine);
  if (missing.length > 0) {
    process.stderr.write(missing.map(each => `error: this benchmark ${each}\n`).join(''));
    return exitCodes.usage;
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => void interrupt(signal));
  await removeOrphanedResources();
  return (await bench.run(commandLine, measure)) ? exitCodes.done : exitCodes.failed;
}

async function measure<Result>(
  what: string,
  run: (resources: Resources) => Promise<Result>,
): Promise<Result | undefined> {
  const resources = new Resources();
  current = resources;
  try {
    return await run(resources);
  } catch (error) {
    if (isInterrupted) await new Promise(() => {}); // interrupt() ends the process
    logProgress(`could not measure ${what}: ${messageOf(error)}`);
    return undefined;
  } finally {
    await resources.remove();
  }
}

async function interrupt(signal: 'SIGINT' | 'SIGTERM'): Promise<void> {
  if (isInterrupted) return;
  isInterrupted = true;
  logProgress(`${signal}: cleaning up`);
  await current?.remove();
  process.exit(exitCodes[signal]);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
