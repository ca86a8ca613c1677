// `make soak SEED=n MINUTES=m CLUSTER=name`. Exits with 0 if the faults cost nothing, with 1 if they did, and with 2 if the soak cannot run.
import { cpSync } from 'node:fs';
import { missingForSoak } from '../cluster/cluster.ts';
import { exec } from '../exec.ts';
import { explainFailure } from '../post-mortem.ts';
import { clusters } from './clusters.ts';
import { hasFailed, soak, tableOf } from './soak.ts';

const { SEED = '1', MINUTES = '10', CLUSTER = 'plain' } = process.env;
const kind = Object.hasOwn(clusters, CLUSTER) ? clusters[CLUSTER] : undefined;
const problem =
  (/^\d{1,9}$/.test(SEED) ? undefined : `SEED must be a whole number, not "${SEED}"`) ??
  (/^[1-9]\d{0,3}$/.test(MINUTES)
    ? undefined
    : `MINUTES must be a number from 1 to 9999, not "${MINUTES}"`) ??
  (kind ? kind.missing() : `CLUSTER must be one of ${Object.keys(clusters).join(', ')}, not "${CLUSTER}"`) ??
  missingForSoak();
if (problem !== undefined || !kind) {
  console.error(`error: cannot run the soak: ${problem}`);
  process.exit(2);
}

console.log('building the package and starting the machines (a few minutes)');
const cluster = await kind.start();
try {
  const rows = await (kind.soak ?? soak)(cluster, Number(SEED), Number(MINUTES), console.log);
  const hasPassed = !rows.some(hasFailed);
  console.log(
    `\n${tableOf(rows)}\n\n${hasPassed ? 'PASSED' : 'FAILED'} (SEED=${SEED} MINUTES=${MINUTES} CLUSTER=${CLUSTER})`,
  );
  process.exitCode = hasPassed ? 0 : 1;
} catch (error) {
  await explainFailure();
  throw error;
} finally {
  const logs = `build/soak/${SEED}`;
  for (const host of cluster.hosts.filter(({ isOn }) => isOn)) {
    await exec(host, 'journalctl -u node-agent -o short-precise >/var/log/slurm/node-agent.log');
    cpSync(host.outside('/var/log/slurm'), `${logs}/${host.name}`, { recursive: true });
  }
  console.log(`The logs are in ${logs}.`);
  await cluster.lab.stop();
}
