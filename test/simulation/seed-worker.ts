// A worker thread of `npm run sim`, which runs one seed of a scenario at a time.
import { parentPort } from 'node:worker_threads';
import './fleet-scenarios.ts';
import './k3s-scenarios.ts';
import { scenarios } from './scenario.ts';
import './operations-scenarios.ts';
import './scenarios.ts';
import './status-scenarios.ts';
import './storage-scenarios.ts';
import './swarm-scenarios.ts';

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
