// Runs test files for test/run.ts, and counts the results.
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';

export const results = {
  passed: 0,
  skipped: [] as string[],
  /** The start of each error, for the summary. CI may keep only the end of the output. */
  errors: [] as string[],
};
const errorLinesKept = 6;

function fail(name: string, reason: string): void {
  const error = `error in "${name}": ${reason}`;
  // The reporter prints errors only after the last file.
  console.log(error);
  results.errors.push(error.trim().split('\n', errorLinesKept).join('\n'));
}

/** Counts something that is no test file. */
export function count(name: string, failure: string | undefined): void {
  console.log(`${failure === undefined ? '✔' : '✖'} ${name}`);
  if (failure === undefined) results.passed += 1;
  else fail(name, failure);
}

/** Builds something before the tests start, so that it does not count towards their time limits. Resolves with whether that worked. */
export async function prepare(what: string, build: () => unknown): Promise<boolean> {
  console.log(`== ${what}`);
  try {
    await build();
    return true;
  } catch (error) {
    count(what, (error as Error).message);
    return false;
  }
}

/** The longest file installs and boots a machine with each firmware, which took 46 minutes on a busy computer. */
const fileLimitMs = 5_400_000;
/** Time that a test file has to exit after SIGTERM. */
const fileGraceMs = 30_000;

/** Kills test files that ignore SIGTERM. A test in an endless loop never handles the signal, and would block all later files. */
export function killStuckFiles(): void {
  const seenAt = new Map<number, number>();
  setInterval(() => {
    for (const task of readdirSync('/proc/self/task')) {
      const children = readFileSync(`/proc/self/task/${task}/children`, 'utf8').split(' ').filter(Boolean);
      for (const child of children.map(Number)) {
        const since = seenAt.get(child) ?? Date.now();
        seenAt.set(child, since);
        if (Date.now() - since > fileLimitMs + fileGraceMs) process.kill(child, 'SIGKILL');
      }
    }
  }, 5000).unref();
}

export interface Group {
  /** Begins each line of the output, because groups run side by side. */
  readonly name: string;
  readonly files: readonly string[];
  readonly filesAtOnce?: number;
  /** Counts a skipped test as failed. */
  readonly isRequired?: boolean;
  /** Runs only the tests whose titles contain this. */
  readonly row?: string | undefined;
}

/** Resolves with a line for the summary. */
export async function runGroup({ name, files, filesAtOnce = 1, isRequired, row }: Group): Promise<string> {
  const events = run({
    files: [...files],
    concurrency: filesAtOnce,
    timeout: fileLimitMs,
    ...(row && { testNamePatterns: new RegExp(RegExp.escape(row)) }),
  });
  const isFile = (title: string) => files.some(file => resolve(file) === resolve(title));
  const startMs = performance.now();
  const own = { passed: 0, failed: 0 };
  const reject = (title: string, reason: string) => {
    own.failed += 1;
    fail(title, reason);
  };
  events.on('test:pass', ({ name: title, skip, details }) => {
    // Node reports a file in which no test has run as a test that has passed.
    if (isFile(title) || (details.type === 'suite' && skip === undefined)) return;
    if (skip === undefined) own.passed += 1;
    else if (isRequired) reject(title, `it did not run: ${skip}`);
    else results.skipped.push(`${title}${typeof skip === 'string' ? `: ${skip}` : ''}`);
  });
  events.on('test:fail', ({ name: title, details: { error } }) => {
    if (!('failureType' in error && error.failureType === 'subtestsFailed')) reject(title, error.message);
  });
  const unfinished = new Set(files.map(file => resolve(file)));
  events.on('test:summary', ({ file = '', counts }) => {
    if (counts.tests > 0) unfinished.delete(file);
  });
  for await (const line of createInterface(events.compose(spec))) console.log(`${name}: ${line}`);
  if (!row) for (const file of unfinished) reject(file, 'it has no test, or it exited before its last one');
  results.passed += own.passed;
  const seconds = Math.round((performance.now() - startMs) / 1000);
  const verdict = own.failed > 0 ? 'FAILED' : own.passed > 0 ? 'PASSED' : 'NO TEST';
  return `${verdict.padEnd(7)} ${name} (${own.passed} of ${own.passed + own.failed} tests, ${seconds} s)`;
}

/** Runs groups in lanes, which begin at both ends of the list. Resolves with their lines for the summary. */
export async function runGroups(groups: readonly Group[], lanes: 1 | 2): Promise<string[]> {
  const waiting = [...groups];
  const lines: string[] = [];
  const lane = async (next: () => Group | undefined) => {
    for (let group = next(); group; group = next()) lines.push(await runGroup(group));
  };
  await Promise.all([lane(() => waiting.shift()), lanes === 2 && lane(() => waiting.pop())]);
  return lines;
}
