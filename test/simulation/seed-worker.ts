// A worker thread of `npm run sim`, which runs one seed of a scenario at a time.
import { parentPort } from 'node:worker_threads';
import { scenarios } from './scenarios.ts';

export interface Task {
  readonly name: string;
  readonly seed: number;
}

/** Answers with the reason of the failure, or with an empty text if the run has passed. */
parentPort?.on('message', async ({ name, seed }: Task) => {
  const run = scenarios.find(each => each.name === name)?.run(seed);
  const reason = await run?.then(
    () => '',
    (error: Error) => error.message,
  );
  parentPort?.postMessage(reason ?? `unknown scenario ${name}`);
});
