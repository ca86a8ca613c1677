// `make soak SEED=n MINUTES=m`. Exits with 0 if the faults cost nothing, with 1 if they did, and with 2 if the soak cannot run.
import { cpSync } from 'node:fs';
import { missingForSoak, shell, startCluster } from '../cluster/cluster.ts';
import { hasFailed, soak, tableOf } from './soak.ts';

const { SEED = '1', MINUTES = '10' } = process.env;
const problem =
  (/^\d{1,9}$/.test(SEED) ? undefined : `SEED must be a whole number, not "${SEED}"`) ??
  (/^[1-9]\d{0,3}$/.test(MINUTES)
    ? undefined
    : `MINUTES must be a number from 1 to 9999, not "${MINUTES}"`) ??
  missingForSoak();
if (problem !== undefined) {
  console.error(`error: cannot run the soak: ${problem}`);
  process.exit(2);
}

console.log('building the package and starting three machines (about two minutes)');
const lab = await startCluster();
try {
  const rows = await soak(lab, Number(SEED), Number(MINUTES), console.log);
  const hasPassed = !rows.some(hasFailed);
  console.log(`\n${tableOf(rows)}\n\n${hasPassed ? 'PASSED' : 'FAILED'} (SEED=${SEED} MINUTES=${MINUTES})`);
  process.exitCode = hasPassed ? 0 : 1;
} finally {
  const logs = `build/soak/${SEED}`;
  for (const host of lab.hosts) {
    await shell(host, 'journalctl -u node-agent -o short-precise >/var/log/slurm/node-agent.log');
    cpSync(host.outside('/var/log/slurm'), `${logs}/${host.name}`, { recursive: true });
  }
  console.log(`The logs are in ${logs}.`);
  await lab.stop();
}
