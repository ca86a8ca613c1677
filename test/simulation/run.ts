// `npm run sim` runs scenarios from the command line: either many seeds on all cores, or a single seed.
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import type { Finished, Scenario } from './scenario.ts';
import { scenarios } from './scenarios.ts';
import type { Task } from './seed-worker.ts';
import { World } from './world.ts';

const usage = `usage: npm run sim -- [--scenario S3] [--seed N | --seeds N | --minutes M] [--first N] [--jobs N] [--events]
  --scenario NAME  run one scenario (default: all): ${scenarios.map(({ name }) => name).join(', ')}
  --seed N         run one seed and print its trace hash
  --seeds N        run N seeds of each scenario (default: 100), starting at --first (default: 1)
  --minutes M      run for M minutes, with the same time for each scenario, starting at --first
                   (default: a random seed, which is printed)
  --jobs N         use N threads (default: one per core)
  --events         print the events of the run in virtual time (with --seed)`;

/** Interval between progress reports on standard error. */
const progressMs = 10_000;
/** Maximum number of failures to print for each scenario. Further failures are only counted. */
const failuresReportedMax = 20;
/** Time limit for one run. The slowest seed takes about half a minute. */
const runMsMax = 900_000;

function refuse(why: string): never {
  console.error(`error: ${why}\n${usage}`);
  process.exit(2);
}

function parseCommandLine() {
  const text = { type: 'string' } as const;
  const options = {
    scenario: text,
    seed: text,
    seeds: text,
    minutes: text,
    first: text,
    jobs: text,
  } as const;
  try {
    return parseArgs({ options: { ...options, events: { type: 'boolean' } } }).values;
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const values = parseCommandLine();

function numberOf(option: 'seed' | 'seeds' | 'minutes' | 'first' | 'jobs'): number | undefined {
  const value = values[option];
  if (value !== undefined && !/^[1-9]\d*$/.test(value)) refuse(`--${option} needs a positive whole number`);
  return value === undefined ? undefined : Number(value);
}

const chosen = scenarios.filter(({ name }) => values.scenario === undefined || name === values.scenario);
if (chosen.length === 0) refuse(`unknown scenario: ${values.scenario}`);
const seed = numberOf('seed');
const hasPassed = seed === undefined ? await runMany() : await runOne(seed);
process.exit(hasPassed ? 0 : 1);

async function runOne(seed: number): Promise<boolean> {
  let hasPassed = true;
  for (const { name, run } of chosen) {
    try {
      const finished = await run(seed);
      printEvents(finished);
      console.log(`${name} seed ${seed}: ok, trace ${finished.traceHash()}`);
    } catch (error) {
      hasPassed = false;
      if (World.latest) printEvents(World.latest);
      reportFailure(name, seed, (error as Error).message);
      console.log(error);
    }
  }
  return hasPassed;
}

function printEvents({ events }: Pick<Finished, 'events'>): void {
  for (const { nowMs, on, event, message } of values.events ? events : [])
    console.log(`${nowMs.toFixed(1).padStart(10)} ${on.padEnd(8)} ${event.padEnd(18)} ${message}`);
}

function reportFailure(name: string, seed: number, reason: string): void {
  console.log(`${name} seed ${seed}: FAILED: ${reason}`);
  console.log(`  replay: npm run sim -- --scenario ${name} --seed ${seed} --events`);
}

/** The results of one scenario so far. */
interface Tally extends Pick<Scenario, 'name' | 'title'> {
  started: number;
  done: number;
  failed: number;
  /** Total time of all finished runs. */
  spentMs: number;
}

async function runMany(): Promise<boolean> {
  const minutes = numberOf('minutes');
  const seeds = numberOf('seeds') ?? (minutes === undefined ? 100 : Number.POSITIVE_INFINITY);
  const first = numberOf('first') ?? (minutes === undefined ? 1 : 1 + Math.floor(Math.random() * 2 ** 31));
  if (minutes !== undefined) console.log(`starting at seed ${first}`);
  const startedAtMs = performance.now();
  const elapsedS = () => (performance.now() - startedAtMs) / 1000;
  const tallies = chosen.map(
    ({ name, title }): Tally => ({ name, title, started: 0, done: 0, failed: 0, spentMs: 0 }),
  );
  const total = (figure: 'done' | 'failed') => tallies.reduce((sum, tally) => sum + tally[figure], 0);

  /** The scenario to run next: with a time limit, the one that has run for the shortest time; otherwise, the first one that is not done. */
  const next = (): Tally | undefined => {
    if (minutes === undefined) return tallies.find(({ started }) => started < seeds);
    if (elapsedS() >= minutes * 60) return undefined;
    const spentMs = (tally: Tally) => tally.spentMs + (tally.started - tally.done) * 1000;
    return tallies.toSorted((a, b) => spentMs(a) - spentMs(b))[0];
  };
  /** Runs seeds in one thread. If the thread fails, a new one replaces it. */
  const work = async () => {
    let worker: Worker | undefined;
    for (let tally = next(); tally; tally = next()) {
      worker ??= new Worker(new URL('./seed-worker.ts', import.meta.url));
      const task: Task = { name: tally.name, seed: first + tally.started++ };
      const fromMs = performance.now();
      worker.postMessage(task);
      const [reason] = await once(worker, 'message', { signal: AbortSignal.timeout(runMsMax) }).catch(
        error => {
          void worker?.terminate();
          worker = undefined;
          return [`the thread failed: ${error}`];
        },
      );
      tally.done += 1;
      tally.spentMs += performance.now() - fromMs;
      if (reason !== '') tally.failed += 1;
      if (reason !== '' && tally.failed <= failuresReportedMax) reportFailure(task.name, task.seed, reason);
      if (tally.done === seeds) reportScenario(tally);
    }
    await worker?.terminate();
  };
  const progress = setInterval(
    () => console.error(`${elapsedS().toFixed(0)} s: ${total('done')} runs, ${total('failed')} failed`),
    progressMs,
  );
  await Promise.all(Array.from({ length: numberOf('jobs') ?? availableParallelism() }, work));
  clearInterval(progress);
  if (minutes !== undefined) tallies.forEach(reportScenario);
  const [done, failed] = [total('done'), total('failed')];
  console.log(
    `${done - failed} of ${done} runs of ${chosen.length} scenarios passed in ${elapsedS().toFixed(0)} s`,
  );
  return failed === 0 && done > 0;
}

function reportScenario({ title, done, failed, spentMs }: Tally): void {
  const cost = `${(spentMs / Math.max(1, done)).toFixed(0)} ms each`;
  console.log(`${title}: ${done - failed} of ${done} seeds passed (${cost})`);
}
