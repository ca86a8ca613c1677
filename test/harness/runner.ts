// Runs test files and other checks for test/run.ts, and counts the results.
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';

export const results = { passed: 0, failed: 0, skipped: [] as string[] };
/** The start of each failed test's error, for the summary. CI may keep only the end of the output. */
export const errors: string[] = [];
const errorLinesKept = 6;

export function count(name: string, ok: boolean): void {
  console.log(`${ok ? '✔' : '✖'} ${name}`);
  results[ok ? 'passed' : 'failed'] += 1;
}

/** Builds something before the tests start, so that it does not count towards their time limits. A failure counts as a failed test. */
export async function prepare(what: string, build: () => unknown): Promise<void> {
  console.log(`\n== ${what}`);
  try {
    await build();
  } catch (error) {
    console.log((error as Error).message);
    count(what, false);
  }
}

/** Number of slowest files to list after each group. */
const slowestShown = 5;

/**
 * Time limit for one test file. The longest file installs and boots a machine with each firmware, which took 46 minutes on a busy computer.
 */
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

export interface FileResult {
  readonly file: string;
  seconds: number;
  /** Also true if the file has crashed outside its tests. */
  hasFailed: boolean;
  passed: number;
  skipped: number;
}

/** Starts running test files. @returns a function that prints their results, and resolves when all files have finished */
export function startFiles(
  name: string,
  files: readonly string[],
  concurrency: number,
): () => Promise<readonly FileResult[]> {
  const events = run({ files: [...files], concurrency, timeout: fileLimitMs });
  const all = files.map((file): FileResult => ({ file, seconds: 0, hasFailed: true, passed: 0, skipped: 0 }));
  const resultOf = (path = '') => all.find(({ file }) => resolve(file) === resolve(path));
  const startedAt = Date.now();
  events.on('test:pass', ({ name: title, skip, details }) => {
    if (details.type === 'suite') return;
    if (skip === undefined) results.passed += 1;
    else results.skipped.push(`${title}${typeof skip === 'string' ? `: ${skip}` : ''}`);
  });
  events.on('test:fail', ({ name: title, details }) => {
    if (details.type === 'suite') return;
    results.failed += 1;
    // The reporter prints errors only after the last file, which can be hours later.
    const error = `error in "${title}": ${details.error.message}`;
    console.log(error);
    errors.push(error.trim().split('\n', errorLinesKept).join('\n'));
  });
  events.on('test:summary', ({ file, counts: { passed, skipped } }) => {
    const result = resultOf(file);
    if (result) Object.assign(result, { passed, skipped });
  });
  events.on('test:complete', ({ name: title, details }) => {
    const result = resultOf(title);
    if (!result) return;
    result.seconds = Math.ceil(details.duration_ms / 1000);
    result.hasFailed = !details.passed;
    // The reporter keeps the order of the files, so a long file delays the results of the files that run next to it.
    if (name === 'files' && concurrency > 1) console.log(`${title} ended after ${result.seconds} s`);
  });
  const report = events.compose(spec);
  return async () => {
    console.log(`\n== ${name}`);
    for await (const text of report) process.stdout.write(String(text));
    const slowest = all.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestShown);
    const named = slowest.map(({ file, seconds }) => `${file} ${seconds} s`).join(', ');
    console.log(`${name}: ${Math.round((Date.now() - startedAt) / 1000)} s; slowest: ${named}`);
    return all;
  };
}
