// Repeats failovers of the SLURM controller on three hosts with systemd. `npm run lab:systemd-failover -- --runs 20` kills, freezes or
// stops the agent on the controller's host 20 times while an ordinary user submits jobs. At the end, every acknowledged job must have run
// exactly once, no two jobs may have the same ID, and there must never have been two controllers at the same time.
//
// The faults alternate: the agent is killed (SIGKILL), frozen (SIGSTOP, until the watchdog of its unit kills it), and stopped (`systemctl
// stop`).
import { parseArgs } from 'node:util';
import { SystemdCluster } from '../cluster/systemd-cluster.ts';
import { missingForSystemd } from '../lab/requirements.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '20' } },
});
const runs = Number(values.runs);
const missing = missingForSystemd();
if (!Number.isSafeInteger(runs) || runs < 1 || missing !== undefined) {
  console.error(missing ?? 'usage: npm run lab:systemd-failover -- [--runs N]   N: 1 or more');
  process.exit(2);
}
const cluster = await SystemdCluster.start();
try {
  await cluster.beginLoad();
  for (let n = 1; n <= runs; n++) console.log(`run ${n} of ${runs}: ${await cluster.failOver()}`);
  console.log(`${runs} of ${runs} runs passed: ${await cluster.checkJobs()}`);
} finally {
  await cluster.stop();
}
